package configplan

import (
	"net/netip"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCanary_Judge(t *testing.T) {
	const host, joined, got = "10.0.0.1", 100, 200
	holding := func(md5 string, started int64) []Listener {
		return []Listener{{Client: config.Client{Address: host}, MD5: md5, Started: started}}
	}
	well := holding("new", 0)
	for name, c := range map[string]struct {
		listeners  []Listener
		departures []Departure
		partial    bool
		want       string
	}{
		"well":                                {listeners: holding("new", got), partial: true},
		"gone":                                {want: apiv1.LossAbsent},
		"at a silent member":                  {partial: true, want: apiv1.LossUnseen},
		"restarted":                           {listeners: holding("new", got+1), want: apiv1.LossRestarted},
		"one of two is behind":                {listeners: append(holding("old", 0), well...), want: apiv1.LossBehind},
		"an instance left under this text":    {listeners: well, departures: []Departure{{At: got, Back: true}}, want: apiv1.LossInstance},
		"under an earlier text":               {listeners: well, departures: []Departure{{At: joined}}, want: apiv1.LossInstance},
		"under an earlier text, and returned": {listeners: well, departures: []Departure{{At: joined, Back: true}}},
		"before the gray release":             {listeners: well, departures: []Departure{{At: joined - 1}}},
	} {
		one := canary{listeners: c.listeners, got: got, joined: joined}
		loss := one.judge("new", map[netip.Addr][]Departure{addressOf(host): c.departures}, Witnesses{Partial: c.partial, Now: got})
		if loss.Cause != c.want {
			t.Errorf("%s: %q, want %q", name, loss.Cause, c.want)
		}
	}
}
