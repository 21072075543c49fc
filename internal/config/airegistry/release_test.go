package airegistry

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

// releaser fills a namespace, and returns a function that releases one more name. Two registries take turns, as two
// nodes would, and every third server brings its own id.
func releaser(t testing.TB, names int) func() {
	state := &replica{store: config.NewStore()}
	configs := configservice.New(configservice.Options{Replica: state})
	nodes, n := []*Registry{New(configs, state, nil), New(configs, state, nil)}, 0
	release := func() {
		n++
		id := ""
		if n%3 == 0 {
			id = uuid.NewString()
		}
		a, _ := nodes[n%2].For(Caller{Reserve: func(int) error { return nil }}, "")
		_, err := a.PutServer(t.Context(), ServerWrite{Server: fmt.Sprintf(`{"id":%q,"name":"m%d","version":"1","protocol":"stdio"}`, id, n)})
		if err != nil {
			t.Fatal(err)
		}
	}
	for range names {
		release()
	}
	return release
}

func TestRelease_AllocatesNoMoreAmongManyNames(t *testing.T) {
	few, many := testing.AllocsPerRun(12, releaser(t, 100)), testing.AllocsPerRun(12, releaser(t, 1000))
	if many > 1.5*few {
		t.Errorf("%.0f allocations among 1,000 names, and %.0f among 100", many, few)
	}
}

// BenchmarkReleaseNewName leaves out Raft and the network, whose constant cost would hide a growing one.
func BenchmarkReleaseNewName(b *testing.B) {
	const releases = 20
	micros := map[int]turns.Series{}
	for b.Loop() {
		for _, names := range turns.Alternate(turns.Enough, 100, 1000) {
			release := releaser(b, names)
			start := time.Now()
			for range releases {
				release()
			}
			micros[names] = append(micros[names], float64(time.Since(start).Microseconds())/releases)
		}
	}
	b.ReportMetric(micros[100].Median(), "µs/among-100")
	b.ReportMetric(micros[1000].Median(), "µs/among-1000")
	b.ReportMetric(micros[1000].Over(micros[100]).Median(), "ratio")
}
