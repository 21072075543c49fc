package table

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestLeases_NumbersSurviveARestoreAcrossPages(t *testing.T) {
	const highest = 2 * leasePage
	var l Leases
	for range highest {
		l.Set(registry.ServiceKey{}, &registry.Instance{Lease: l.Lowest()})
	}
	l.Release(leasePage + 1)
	l.Release(leasePage)
	var slots []LeaseSlot
	l.Each(func(s LeaseSlot) { slots = append(slots, s) })
	restored, err := LeasesOf(slices.Values(slots))
	if err != nil {
		t.Fatal(err)
	}
	for name, l := range map[string]*Leases{"grown": &l, "restored": &restored} {
		if l.InUse() != highest-2 || l.Get(highest).In.Lease != highest || l.Get(highest+1).In != nil {
			t.Errorf("%s: %d in use, the last is %+v", name, l.InUse(), l.Get(highest))
		}
		for _, want := range []uint32{leasePage, leasePage + 1, highest + 1} {
			if got := l.Lowest(); got != want {
				t.Errorf("%s: lowest free number %d, want %d", name, got, want)
			}
		}
	}
}
