package fsm

import (
	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/state"
)

// gaugesOf are the gauges of an FSM, each read under the state's lock for a moment.
func gaugesOf(f *FSM) []measure.Gauge {
	locked := func(read func(*state.State) int) func() float64 {
		return func() float64 {
			f.mu.RLock()
			defer f.mu.RUnlock()
			return float64(read(f.state))
		}
	}
	var list []measure.Gauge
	gauge := func(name, help string, read func() float64) {
		list = append(list, measure.Gauge{Name: name, Help: help, Read: read})
	}
	gauge("applied_index", "Raft index of the last entry applied.", func() float64 { return float64(f.Applied()) })
	gauge("services", "Services registered.", locked(func(s *state.State) int { n, _ := s.Reg.Counts(); return n }))
	gauge("instances", "Instances registered.", locked(func(s *state.State) int { _, n := s.Reg.Counts(); return n }))
	gauge("leases", "Leases granted.", locked(func(s *state.State) int { return s.Leases.InUse() }))
	gauge("sessions", "Sessions of connections that publish.", locked(func(s *state.State) int { return s.Sessions.Len() }))
	gauge("covered_instances", "Instances that more than one owner publishes.", locked(func(s *state.State) int { return len(s.Covered) }))
	gauge("tombstones", "Marks of deregistered instances.", locked(func(s *state.State) int { return s.Tombs.Len() }))
	gauge("overrides", "Overrides set by operators.", locked(func(s *state.State) int { return s.Overrides.Len() }))
	gauge("standing_drains", "Drains by selector.", locked(func(s *state.State) int { return len(s.StandingDrains) }))
	gauge("edits", "Instances of gRPC clients that were updated through the Nacos v1 or v2 API.", locked(func(s *state.State) int { return s.Edits.Len() }))
	gauge("timeline_bytes", "Size of the retained events, as counted towards their bound.",
		locked(func(s *state.State) int { return s.Timeline.Bytes() }))
	gauge("empty_services", "Services without instances that will be cleaned up.",
		locked(func(s *state.State) int { return len(s.Empty) }))
	gauge("diverged", "1 when this node's state was found to differ from the leader's.", func() float64 {
		if _, yes := f.Diverged(); yes {
			return 1
		}
		return 0
	})
	gauge("feed_depth", "Services that wait in the change feed.",
		func() float64 { n, _ := f.feed.Load(); return float64(n) })
	gauge("feed_age_seconds", "How long the first service in the change feed has waited.",
		func() float64 { _, age := f.feed.Load(); return age.Seconds() })
	return list
}
