package gate

import (
	"encoding/json"
	"slices"
	"sync"
	"time"
)

// recorder builds a Link from the events of both directions. It is safe for concurrent use.
type recorder struct {
	mu         sync.Mutex
	link       Link
	pushStream uint32
}

func (r *recorder) note(from Side, e event, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case e.end && (e.stream == 0 || e.stream == r.pushStream), e.kind == "ConnectResetRequest":
		if r.link.EndedBy == "" {
			r.link.Ended, r.link.EndedBy = at, from
		}
	case e.kind == "ConnectionSetupRequest":
		r.pushStream = e.stream
	case e.kind == "SubscribeServiceRequest":
		if r.link.Subscribed.IsZero() {
			r.link.Subscribed = at
		}
		var body struct{ ServiceName string }
		if json.Unmarshal(e.body, &body) == nil {
			r.link.Subscriptions = append(r.link.Subscriptions, Subscription{at, body.ServiceName})
		}
	case e.kind == "InstanceRequest":
		var body struct {
			Type     string
			Instance struct {
				IP       string
				Metadata map[string]string
			}
		}
		if json.Unmarshal(e.body, &body) == nil {
			r.link.Sent = append(r.link.Sent, Sent{at, body.Type == "registerInstance", body.Instance.IP, body.Instance.Metadata})
		}
	}
}

func (r *recorder) snapshot() Link {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.link
	l.Sent, l.Subscriptions = slices.Clip(l.Sent), slices.Clip(l.Subscriptions) // only ever appended to
	return l
}
