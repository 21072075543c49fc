package sdkmodel

import (
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// configTimeout is that of all configuration calls but Go's Read.
const configTimeout = 3 * time.Second

// Configs is the Configuration of the gRPC SDKs. An application's Naming has another connection.
type Configs struct {
	*client
	watches  watches
	limiter  limiter
	listened atomic.Pointer[light.Light] // the connection of the last listen, if that succeeded
}

// StartConfigs blocks for the attempts of a start, as the SDK does before its first read. The caller closes the result.
func StartConfigs(o Options) *Configs {
	c := new(Configs)
	c.client = newClient(o, "config", c.notified)
	c.start()
	if l, _ := c.current(); l != nil {
		<-c.renewed // there is no listener yet
	}
	c.running.Go(c.listenInRounds)
	return c
}

// Read implements Configuration.
func (c *Configs) Read(group, dataID string) (string, error) {
	return c.query(c.SDK.callTimeout, configKey{group, dataID})
}

func (c *Configs) query(timeout time.Duration, key configKey) (string, error) {
	if c.SDK.listening == goListening && !c.limiter.allow(c.fields(key)) {
		return "", ErrLimited
	}
	body, err := c.send(timeout, "ConfigQueryRequest", c.fields(key))
	if refusal, is := errors.AsType[*light.Refusal](err); is && !refusal.Generic && refusal.Code == codeNoConfig {
		return "", nil
	} else if err != nil {
		return "", err
	}
	var response struct{ Content string }
	err = json.Unmarshal(body, &response)
	return response.Content, err
}

// Publish implements Configuration.
func (c *Configs) Publish(group, dataID, content string) error {
	_, err := c.send(configTimeout, "ConfigPublishRequest", c.fields(configKey{group, dataID})+`,"content":`+jsonOf(content))
	return err
}

// Swap is Publish on the condition that the node's content is old.
func (c *Configs) Swap(group, dataID, old, content string) error {
	_, err := c.send(configTimeout, "ConfigPublishRequest", c.fields(configKey{group, dataID})+`,"content":`+jsonOf(content)+`,"casMd5":`+jsonOf(md5Of(old)))
	return err
}

func (c *Configs) send(timeout time.Duration, kind, fields string) ([]byte, error) {
	if c.SDK.listening == javaListening {
		if err := c.limiter.await(c.ctx, kind+fields); err != nil {
			return nil, err
		}
	}
	response, _, err := c.request(timeout, kind, fmt.Appendf(nil, `{"module":"config",%s}`, fields))
	return response, err
}

func (c *Configs) fields(k configKey) string {
	return fmt.Sprintf(`"tenant":%q,"group":%s,"dataId":%s`, c.Namespace, jsonOf(k.Group), jsonOf(k.DataID))
}
