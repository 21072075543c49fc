package simclient

import (
	"context"
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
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

// QueryConfig returns a content, "" if the server says that there is none. It uses no reflection, which
// would take more CPU than the server does.
func (c *Client) QueryConfig(ctx context.Context, dataID string) (string, error) {
	body := message.AppendString([]byte(`{"module":"config","tenant":"","group":"`+registry.DefaultGroup+`","dataId":`), dataID)
	response, err := c.request(ctx, &payload.Payload{Type: configmsg.TypeQuery, Body: append(body, '}')})
	if err != nil {
		return "", fmt.Errorf("%s to %s: %w", configmsg.TypeQuery, c.opts.Addr, err)
	}
	var result, code, content string
	_, ok := jsonscan.ReadObject(string(response.Body), func(name string, v jsonscan.Value) bool {
		switch name {
		case "resultCode":
			result = v.Raw
		case "errorCode":
			code = v.Raw
		case "content":
			content, _ = v.Scalar()
		}
		return true
	})
	if !ok || response.Type == message.TypeError || result != "200" && code != "300" {
		return "", fmt.Errorf("%s to %s: %s %.200s", configmsg.TypeQuery, c.opts.Addr, response.Type, response.Body)
	}
	return content, nil
}

// ListenConfig has Options.ConfigChanged called when a configuration differs from the content that
// the caller holds. It reports whether it does so already.
func (c *Client) ListenConfig(ctx context.Context, dataID, held string) (changed bool, err error) {
	contexts := []object{aboutConfig(dataID, object{"md5": config.MD5(held)})}
	r, err := c.call(ctx, configmsg.TypeListen, object{"module": "config", "listen": true, "configListenContexts": contexts})
	return len(r.ChangedConfigs) > 0, err
}
