package perf

import (
	"bytes"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

const (
	// firstPort is the port of the instance that has bit 0 in a skimmedList.
	firstPort = 8000
	listPush  = "NotifySubscriberRequest"
)

// serviceRef names a service in the calls of a Light.
type serviceRef struct{ namespace, group, name string }

func publicService(name string) serviceRef { return serviceRef{"public", "DEFAULT_GROUP", name} }

// loopback is the n-th address of 127.0.0.0/8 from 127.1.0.0 on.
func loopback(n int) string { return fmt.Sprintf("127.%d.%d.%d", 1+n>>16%254, n>>8&255, n&255) }

func dialNaming(addr string, timeout time.Duration, pushed func(kind string, body []byte)) (*grpcclient.Light, error) {
	return grpcclient.DialLight(grpcclient.LightOptions{Addr: addr, Module: "naming", Timeout: timeout, Pushed: pushed})
}

func (s serviceRef) call(c *grpcclient.Light, kind, fields string) ([]byte, error) {
	return c.Call(kind, fmt.Appendf(nil, `{"module":"naming","namespace":"%s","groupName":"%s","serviceName":"%s",%s}`, s.namespace, s.group, s.name, fields))
}

func (s serviceRef) query(c *grpcclient.Light) ([]byte, error) {
	return s.call(c, "ServiceQueryRequest", `"cluster":"","healthyOnly":false`)
}

// skimmedList is what a client holds of a service.
type skimmedList struct {
	stamp   int
	healthy uint64 // a bit for each port from firstPort on
}

// take reads the list in a push or a response without parsing the JSON. Like an SDK, it ignores
// a list that is older than the one that it holds.
func (l *skimmedList) take(body []byte) {
	var next skimmedList
	for {
		_, host, found := bytes.Cut(body, []byte(`port":`))
		if !found {
			break
		}
		_, body, _ = bytes.Cut(host, []byte(`healthy":`))
		if bytes.HasPrefix(body, []byte("true")) {
			next.healthy |= 1 << uint(leadingNumber(host)-firstPort)
		}
	}
	_, stamp, _ := bytes.Cut(body, []byte(`lastRefTime":`))
	if next.stamp = leadingNumber(stamp); next.stamp >= l.stamp {
		*l = next
	}
}

func leadingNumber(text []byte) (n int) {
	for _, c := range text {
		if c < '0' || c > '9' {
			break
		}
		n = 10*n + int(c-'0')
	}
	return n
}
