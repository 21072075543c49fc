package usage

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// departureMs is how long a departure is remembered at least, unless more than departureKeys follow.
	departureMs = 5 * 60 * 1000
	// departureKeys bounds one generation to about 5 MiB.
	departureKeys = 1 << 17
	// departureNamespaces bounds the namespaces of one generation.
	departureNamespaces = 4096
)

// Departures remembers the instances that were removed without a deregistration: their connection
// ended, their node was lost or their heartbeats stopped. Their clients may come back, and must find
// their place again. A node knows of no departure from before it installed a snapshot. The zero value is empty.
type Departures struct{ newer, older generation }

type generation struct {
	since int64
	sizes map[hash]int32
	// peak and peaks are the most that Naming and each namespace held at a departure.
	peak  int64
	peaks map[string]registry.Amount
}

func hashOf(k registry.InstanceKey) hash {
	return (emptyHash ^ hash(k.Port)).with(k.Service.Namespace).with(k.Service.Grouped).with(k.Cluster).with(k.IP)
}

// Departs notes an instance that is about to be removed without a deregistration.
func (l *Ledger) Departs(k registry.InstanceKey, spec *registry.Spec, nowMs int64) {
	d, namespace := &l.Departures, k.Service.Namespace
	if len(d.newer.sizes) >= departureKeys || len(d.newer.peaks) >= departureNamespaces {
		d.older, d.newer = d.newer, generation{}
	}
	g := &d.newer
	if g.sizes == nil {
		*g = generation{since: nowMs, sizes: make(map[hash]int32), peaks: make(map[string]registry.Amount)}
	}
	g.sizes[hashOf(k)] = int32(Instance(spec))
	g.peak = max(g.peak, l.Totals[Naming])
	if peak := larger(g.peaks[namespace], l.Namespace(namespace)); peak != g.peaks[namespace] {
		g.peaks[strings.Clone(namespace)] = peak
	}
}

// Expire forgets what is old at an entry's time.
func (d *Departures) Expire(nowMs int64) {
	if d.newer.sizes != nil && nowMs-d.newer.since >= departureMs {
		d.older, d.newer = d.newer, generation{}
	}
	if d.older.sizes != nil && nowMs-d.older.since >= 2*departureMs {
		d.older = generation{}
	}
}

// Size is the size of the instance that departed from a key, 0 when none is remembered.
func (d *Departures) Size(k registry.InstanceKey) int64 {
	h := hashOf(k)
	return int64(max(d.newer.sizes[h], d.older.sizes[h]))
}

// Peak is the most that Naming held at a remembered departure.
func (d *Departures) Peak() int64 { return max(d.newer.peak, d.older.peak) }

// PeakOf is Peak for one namespace.
func (d *Departures) PeakOf(namespace string) registry.Amount {
	return larger(d.newer.peaks[namespace], d.older.peaks[namespace])
}

func larger(a, b registry.Amount) registry.Amount {
	return registry.Amount{
		Instances: max(a.Instances, b.Instances), Services: max(a.Services, b.Services), Bytes: max(a.Bytes, b.Bytes),
	}
}
