package sdkmodel

import (
	"bytes"
	"sync"
)

// listCache is what a gRPC SDK needs of its cached lists to decide on the next one.
type listCache struct {
	mu     sync.Mutex
	stamps map[string]int64 // lastRefTime by service; 0 for an SDK that does not compare them
}

func (c *listCache) has(service string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, found := c.stamps[service]
	return found
}

// offer gives a list to the Observer if the SDK takes it.
func (c *listCache) offer(o *Options, service string, from origin, body []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var stamp int64
	if o.SDK.takesOnlyNewerLists {
		stamp = lastRefTime(body)
		if last, found := c.stamps[service]; found && last >= stamp {
			return
		}
	} else if !bytes.Contains(body, []byte(`"hosts":[`)) {
		return
	}
	if o.SDK.ignoresEmptyLists && !bytes.Contains(body, []byte(`"hosts":[{`)) {
		if observer, wants := o.Observer.(EmptyObserver); wants {
			o.received(service, from)
			observer.IgnoredEmpty(service, body)
		}
		return
	}
	if c.stamps == nil {
		c.stamps = map[string]int64{}
	}
	c.stamps[service] = stamp
	o.received(service, from)
	o.Observer.Listed(service, body)
}

// lastRefTime skips metadata of that name, whose values are strings.
func lastRefTime(body []byte) (stamp int64) {
	for stamp == 0 && len(body) > 0 {
		_, body, _ = bytes.Cut(body, []byte(`"lastRefTime":`))
		for ; len(body) > 0 && '0' <= body[0] && body[0] <= '9'; body = body[1:] {
			stamp = stamp*10 + int64(body[0]-'0')
		}
	}
	return stamp
}
