package simclient

import (
	"context"

	"github.com/rollcall-io/rollcall/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry"
)

// aboutConfig names a configuration of the default namespace and group.
func aboutConfig(dataID string, body object) object {
	body["tenant"], body["group"], body["dataId"] = "", registry.DefaultGroup, dataID
	return body
}

// PublishConfig stores a content. After an error it may still be stored.
func (c *Client) PublishConfig(ctx context.Context, dataID, content string) error {
	_, err := c.call(ctx, configmsg.TypePublish, aboutConfig(dataID, object{"module": "config", "content": content, "additionMap": object{"type": "text"}}))
	return err
}

// RemoveConfig deletes a configuration.
func (c *Client) RemoveConfig(ctx context.Context, dataID string) error {
	_, err := c.call(ctx, configmsg.TypeRemove, aboutConfig(dataID, object{"module": "config"}))
	return err
}

// QueryConfig returns a content, "" if the server says that there is none.
func (c *Client) QueryConfig(ctx context.Context, dataID string) (string, error) {
	r, err := c.call(ctx, configmsg.TypeQuery, aboutConfig(dataID, object{"module": "config"}))
	if r.ErrorCode == configmsg.ErrorAbsent && r.kind != message.TypeError {
		return "", nil
	}
	return r.Content, err
}

// ListenConfig has Options.ConfigChanged called when a configuration differs from the content that
// the caller holds. It reports whether it does so already.
func (c *Client) ListenConfig(ctx context.Context, dataID, held string) (changed bool, err error) {
	contexts := []object{aboutConfig(dataID, object{"md5": config.MD5(held)})}
	r, err := c.call(ctx, configmsg.TypeListen, object{"module": "config", "listen": true, "configListenContexts": contexts})
	return len(r.ChangedConfigs) > 0, err
}
