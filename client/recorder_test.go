package client_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"
)

// heartbeatRecorder is a transport that accepts registrations and heartbeats and records the time
// between them. It has no socket, so it works under the virtual clock of testing/synctest.
type heartbeatRecorder struct {
	latency  time.Duration // of each response
	accepted string        // the response to a heartbeat

	mu      sync.Mutex
	last    map[string]time.Time // registration or heartbeat, by instance
	longest time.Duration        // between two of one instance
}

func newHeartbeatRecorder(interval, latency time.Duration) *heartbeatRecorder {
	return &heartbeatRecorder{
		latency:  latency,
		accepted: fmt.Sprintf(`{"code":10200,"clientBeatInterval":%d,"lightBeatEnabled":true}`, interval.Milliseconds()),
		last:     map[string]time.Time{},
	}
}

func (h *heartbeatRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	body, err := h.record(r)
	if err != nil {
		return nil, err
	}
	<-time.After(h.latency)
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
}

// record notes a request and returns the body of its response.
func (h *heartbeatRecorder) record(r *http.Request) (string, error) {
	query := r.URL.Query()
	instance := query.Get("serviceName") + " " + query.Get("ip") + ":" + query.Get("port")
	h.mu.Lock()
	defer h.mu.Unlock()
	last, registered := h.last[instance]
	switch request := r.Method + " " + r.URL.Path; {
	case request == "POST /nacos/v1/ns/instance" && !registered:
		h.last[instance] = time.Now()
		return "ok", nil
	case request == "PUT /nacos/v1/ns/instance/beat" && registered:
		h.last[instance], h.longest = time.Now(), max(h.longest, time.Since(last))
		return h.accepted, nil
	case request == "DELETE /nacos/v1/ns/instance":
		delete(h.last, instance)
		return "ok", nil
	default:
		return "", fmt.Errorf("unexpected %s for %s (registered: %t)", request, instance, registered)
	}
}

// longestSilence returns the number of registered instances, and the longest time that one of them
// has gone without a heartbeat, the time since its last one included.
func (h *heartbeatRecorder) longestSilence() (instances int, longest time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	longest = h.longest
	for _, last := range h.last {
		longest = max(longest, time.Since(last))
	}
	return len(h.last), longest
}
