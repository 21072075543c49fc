package admission_test

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestUpkeep_IsReturnsAndRemovalsOnly(t *testing.T) {
	l := newLeader(t)
	l.must(publish("open", service("listed"), 2, 10), publish("closed", service("departed"), 2, 10), disconnect("closed"))
	for name, c := range map[string]struct {
		command command.Command
		want    bool
	}{
		"a reconnect":                {publish("next", service("listed"), 2, 10), true},
		"a reconnect after a close":  {publish("next", service("departed"), 2, 10), true},
		"a withdrawal":               {publish("open", service("listed"), 0, 0), true},
		"a close":                    {disconnect("open"), true},
		"a reconnect with one more":  {publish("next", service("listed"), 3, 10), false},
		"a reconnect that has grown": {publish("next", service("listed"), 2, 100), false},
		"a new instance":             {register(service("new"), 1, 10), false},
		"the first account":          {command.AuthInit{}, true},
		"a new service":              {command.ServiceCreate{Key: service("new")}, false},
	} {
		if got := l.Upkeep(c.command); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
