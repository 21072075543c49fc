package reach

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestQuestion_ListsTheCurrentConsumersThatMayReplaceAnAbsentOne(t *testing.T) {
	shop := registry.ServiceKey{Namespace: "public", Grouped: "DEFAULT_GROUP@@shop"}
	list := consumers.List{Revision: 5}
	const since = time.Hour
	for _, c := range []struct {
		what          string
		since, opened time.Duration
		dial          consumers.Dial
		listed        bool
	}{
		{"nobody is absent", 0, since, consumers.Dial{Session: 7, Number: 2}, false},
		{"a newer connection", since, since, consumers.Dial{}, true},
		{"an older connection", since, since - time.Second, consumers.Dial{}, false},
		{"an older first connection of rollcall's client", since, since - time.Second, consumers.Dial{Session: 7, Number: 1}, false},
		{"its reconnect, beside which the old connection still acknowledged", since, since - 5*time.Second, consumers.Dial{Session: 7, Number: 2}, true},
		{"its reconnect of long ago", since, since / 2, consumers.Dial{Session: 7, Number: 2}, false},
	} {
		q := question{Query: consumers.Query{Services: []registry.ServiceKey{shop}}, Bars: []waits.Bar{{Want: list}}, Since: int64(c.since)}
		consumer := consumers.Consumer{
			Identity: consumers.Identity{Protocol: consumers.GRPC, Service: shop}, Why: consumers.Unacknowledged,
			Holds: consumers.Sighting{List: list}, Sent: list.Revision, Opened: int64(c.opened), Dial: c.dial,
		}
		if listed := !q.counts(&consumer); listed != c.listed {
			t.Errorf("%s: listed is %t, want %t", c.what, listed, c.listed)
		}
	}
}
