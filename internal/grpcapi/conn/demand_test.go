package conn

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestDemand_FollowsSubscriptionsAndTheirEnd(t *testing.T) {
	table := New(DefaultOptions())
	a, b := pair(t, table, "127.0.0.1:80"), pair(t, table, "127.0.0.1:81")
	key := registry.NewServiceKey("public", "G", "orders")
	a.add(nil, key, "", nil)
	sub, v := b.add(nil, key, "", nil)
	b.add(sub, key, "HZ", nil)
	expect := func(lacking int, want ...string) {
		t.Helper()
		var got []string
		for _, s := range (Roster{Table: table}).Subjects() {
			got = append(got, s.Clusters)
		}
		if slices.Sort(got); !slices.Equal(got, want) || b.lacking != lacking {
			t.Errorf("clusters %q with %d lacking, want %q with %d", got, b.lacking, want, lacking)
		}
	}
	expect(2, "", "HZ")
	v.took(consumers.List{Revision: 1}, time.Now(), time.Time{})
	expect(1, "", "HZ")
	b.Unsubscribe(key, "HZ")
	expect(0, "")
	v.noteChange(time.Now())
	expect(1, "")
	b.Close(ClientGone)
	expect(0, "")
	a.Close(ClientGone)
	expect(0)
}
