package perf

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

const contentSize = 1 << 10

// configRef names a configuration of the default namespace in the calls of a Light.
type configRef struct{ group, dataID string }

func dialConfig(addr string, timeout time.Duration) (*grpcclient.Light, error) {
	return grpcclient.DialLight(grpcclient.LightOptions{Addr: addr, Module: "config", Timeout: timeout})
}

func (k configRef) fields() string {
	return fmt.Sprintf(`"tenant":"","group":"%s","dataId":"%s"`, k.group, k.dataID)
}

// publish stores a content that differs with version.
func (k configRef) publish(c *grpcclient.Light, version int) error {
	_, err := c.Call("ConfigPublishRequest", fmt.Appendf(nil, `{"module":"config",%s,"content":"%s"}`, k.fields(), noise(version, contentSize)))
	return err
}

// noise is size hexadecimal digits that depend on seed, so that snapshots cannot compress them away.
func noise(seed, size int) string {
	var key [32]byte
	copy(key[:], strconv.Itoa(seed))
	data := make([]byte, size/2)
	_, _ = rand.NewChaCha8(key).Read(data) // never fails
	return hex.EncodeToString(data)
}
