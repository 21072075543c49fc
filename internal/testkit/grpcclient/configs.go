package grpcclient

import (
	"crypto/md5"
	"encoding/json"
	"fmt"
	"maps"
)

// ConfigSetup is what Java's configuration client sends first, with further labels.
func ConfigSetup(labels Object) string {
	all := Object{"source": "sdk", "module": "config", "taskId": "0", "AppName": "unknown"}
	maps.Copy(all, labels)
	body, _ := json.Marshal(Object{"clientVersion": "Nacos-Java-Client:v3.2.1", "labels": all, "abilityTable": Object{"fuzzyWatch": true}})
	return string(body)
}

// Config names a configuration as a client spells it.
type Config struct{ Tenant, Group, DataID string }

// With is the body of a request about the configuration, with further fields.
func (k Config) With(more Object) Object {
	body := Object{"tenant": k.Tenant, "group": k.Group, "dataId": k.DataID}
	maps.Copy(body, more)
	return body
}

// Holding is the listen context of a client that holds a content, "" for none.
func (k Config) Holding(content string) Object {
	if content == "" {
		return k.With(Object{"md5": ""})
	}
	return k.With(Object{"md5": fmt.Sprintf("%x", md5.Sum([]byte(content)))})
}

func configOf(o any) Config {
	body := o.(Object)
	return Config{body["tenant"].(string), body["group"].(string), body["dataId"].(string)}
}

// Code makes a call and returns its errorCode and body. An ErrorResponse fails the test.
func (c *Client) Code(kind string, body any) (int, Object) {
	c.tb.Helper()
	answer, got := c.Call(kind, body)
	if answer == "ErrorResponse" {
		c.tb.Fatalf("%s got an ErrorResponse: %v", kind, got)
	}
	return int(got["errorCode"].(float64)), got
}

// PublishConfig publishes a content, which must succeed. additions may be nil.
func (c *Client) PublishConfig(k Config, content string, additions Object) {
	c.tb.Helper()
	c.OK("ConfigPublishRequest", k.With(Object{"content": content, "additionMap": additions}))
}

// RemoveConfig removes a configuration, which must succeed.
func (c *Client) RemoveConfig(k Config) {
	c.tb.Helper()
	c.OK("ConfigRemoveRequest", k.With(nil))
}

// QueryConfig returns a content, or `error CODE`.
func (c *Client) QueryConfig(k Config) string {
	c.tb.Helper()
	code, got := c.Code("ConfigQueryRequest", k.With(nil))
	if code != 0 {
		return fmt.Sprint("error ", code)
	}
	return got["content"].(string)
}

// ListenConfigs listens, which must succeed, and returns what has changed. See Config.Holding.
func (c *Client) ListenConfigs(contexts ...Object) (changed []Config) {
	c.tb.Helper()
	code, got := c.Code("ConfigBatchListenRequest", Object{"listen": true, "configListenContexts": contexts})
	if code != 0 {
		c.tb.Fatalf("the listen failed: %v", got)
	}
	for _, one := range got["changedConfigs"].([]any) {
		changed = append(changed, configOf(one))
	}
	return changed
}

// ConfigChanged waits for the next notification.
func (c *Client) ConfigChanged() Config {
	c.tb.Helper()
	return configOf(c.Push("ConfigChangeNotifyRequest"))
}
