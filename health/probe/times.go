package probe

import (
	"maps"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// times keeps how long probes take, by service and cluster, as long as a service is probed.
type times struct {
	mu       sync.Mutex
	services map[registry.ServiceKey]map[string]report.ProbeTimes
}

func (t *times) note(key registry.InstanceKey, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	clusters := t.services[key.Service]
	if clusters == nil {
		clusters = map[string]report.ProbeTimes{}
		t.services[key.Service] = clusters
	}
	clusters[key.Cluster] = clusters[key.Cluster].With(took)
}

func (t *times) forget(key registry.ServiceKey) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.services, key)
}

// Times returns how long the probes of a service take, by cluster. It is safe for concurrent use.
func (p *Prober) Times(key registry.ServiceKey) map[string]report.ProbeTimes {
	p.times.mu.Lock()
	defer p.times.mu.Unlock()
	return maps.Clone(p.times.services[key])
}
