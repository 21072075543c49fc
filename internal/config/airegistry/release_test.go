package airegistry

import (
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// releaser fills a namespace, and returns a function that releases one more name. Two registries take turns, as two
// nodes would, and every third server brings its own id.
func releaser(t testing.TB, names int) func() {
	state := &replica{store: config.NewStore()}
	configs := configservice.New(configservice.Options{Replica: state})
	nodes, n := []*Registry{New(configs, state, state), New(configs, state, state)}, 0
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
