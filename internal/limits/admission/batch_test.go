package admission_test

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func batchOf(all ...command.Command) (batch command.PublishBatch) {
	for _, c := range all {
		batch.Publishes = append(batch.Publishes, c.(command.SessionPublish))
	}
	return batch
}

// writeBatch returns the code of each publish's refusal, 0 if it was admitted, and the gate's error.
func (l *leader) writeBatch(lowDisk bool, all ...command.Command) (codes []registry.Code, _ *registry.Error) {
	var c command.Command = batchOf(all...)
	ticket, err := l.AdmitBatch(batchOf(all...), lowDisk)
	if err == nil {
		if amended, is := ticket.Amended(); is {
			c = amended
		}
		l.apply(c)
		ticket.Release()
	}
	codes = make([]registry.Code, len(all))
	for i, refusal := range ticket.Refusals(nil) {
		if refusal != nil {
			codes[i] = refusal.Code
		}
	}
	return codes, err
}

func (l *leader) wantBatch(lowDisk bool, wantErr *registry.Error, want []registry.Code, all ...command.Command) {
	l.tb.Helper()
	got, err := l.writeBatch(lowDisk, all...)
	if fmt.Sprint(got) != fmt.Sprint(want) || (err == nil) != (wantErr == nil) || err != nil && !err.Is(wantErr) {
		l.tb.Fatalf("refusals %v and error %v, want %v and %v", got, err, want, wantErr)
	}
}

func TestBatch_AQuotaCountsEarlierPublishesAndRefusesOnlyWhatExceedsIt(t *testing.T) {
	const full = registry.CodeTooManyInstances
	l := newLeader(t)
	l.apply(command.QuotaSet{Quota: registry.Quota{Namespace: service("a").Namespace, Limit: registry.Amount{Instances: 4}}})
	l.wantBatch(false, nil, []registry.Code{0, full, 0},
		publish("c", service("a"), 2, 1), publish("c", service("b"), 3, 1), publish("c", service("c"), 1, 1))
	if l.state.Service(service("b")) != nil || l.state.Service(service("c")).Len() != 1 {
		t.Fatal("the state does not follow the refusals")
	}
	l.wantBatch(false, registry.ErrTooManyInstances, []registry.Code{full, full}, publish("c", service("b"), 2, 1), publish("c", service("d"), 2, 1))
	l.wantBatch(false, nil, []registry.Code{0, full}, publish("c", service("b"), 1, 1), publish("c", service("d"), 1, 1))
}

func TestBatch_OnALowDiskOnlyUpkeepPasses(t *testing.T) {
	const low = registry.CodeDiskFull
	l := newLeader(t)
	l.must(publish("old", service("a"), 1, 1))
	l.wantBatch(true, nil, []registry.Code{low, 0}, publish("new", service("b"), 1, 1), publish("new", service("a"), 1, 1))
	l.wantBatch(true, registry.ErrDiskFull, []registry.Code{low, low}, publish("new", service("b"), 1, 1), publish("new", service("c"), 1, 1))
}

func TestBatch_TakesNoMoreOfTheReserveThanSinglePublishes(t *testing.T) {
	next := func(i int) command.Command { return publish("flood", service("s", i), 1, 1000) }
	// Others hold so much that the flood is small when it reaches the reserve.
	filled := func() *leader {
		l := newLeader(t)
		for i := 0; l.used() < budget/100*85; i++ {
			l.must(publish(fmt.Sprint("other", i), service("o", i), 1, 1000))
		}
		return l
	}
	singly, batched := filled(), filled()
	var all []command.Command
	for i := range 2 * singly.flood(next) {
		all = append(all, next(i))
	}
	before := batched.used()
	if batched.writeBatch(false, all...); batched.used() > singly.used() || batched.used() == before {
		t.Errorf("from %d bytes, a batch fills the state to %d and single publishes to %d", before, batched.used(), singly.used())
	}
}

func TestBatch_RefusalsOfApplyKeepTheirPlaces(t *testing.T) {
	l := newLeader(t)
	withdrawal := publish("c", service("a"), 0, 0)
	ticket, _ := l.AdmitBatch(batchOf(withdrawal, publish("c", service("b"), 1, 1), withdrawal), true)
	got := ticket.Refusals([]*registry.Error{nil, registry.ErrInvalid})
	if len(got) != 3 || got[0] != nil || got[1] != registry.ErrDiskFull || got[2] != registry.ErrInvalid {
		t.Errorf("refusals %v", got)
	}
}
