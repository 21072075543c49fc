package table

import (
	"container/heap"
	"fmt"
	"iter"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// MaxLeases bounds the lease numbers, and so the instances that beats keep.
const MaxLeases = 1 << 24

// Leases is the table of leases: by number, the instance that the lease keeps. Grant,
// timeouts and health are those of the instance, so there is one copy of them.
type Leases struct {
	// pages hold the slots from number 1 on. One slice would be copied as it grows, under Apply's lock.
	pages   []*[leasePage]LeaseSlot
	highest uint32  // the highest number that has a slot
	free    numbers // of released slots
}

const leasePage = 1024

func (l *Leases) slot(number uint32) *LeaseSlot {
	return &l.pages[(number-1)/leasePage][(number-1)%leasePage]
}

func (l *Leases) growTo(highest uint32) {
	for l.highest = highest; len(l.pages)*leasePage < int(highest); {
		l.pages = append(l.pages, new([leasePage]LeaseSlot))
	}
}

// LeaseSlot is an instance that a lease keeps, and its service.
type LeaseSlot struct {
	Key registry.ServiceKey
	In  *registry.Instance // nil when the number is free
}

// numbers is a min-heap.
type numbers []uint32

func (n numbers) Len() int           { return len(n) }
func (n numbers) Less(i, j int) bool { return n[i] < n[j] }
func (n numbers) Swap(i, j int)      { n[i], n[j] = n[j], n[i] }
func (n *numbers) Push(x any)        { *n = append(*n, x.(uint32)) }
func (n *numbers) Pop() any {
	last := (*n)[len(*n)-1]
	*n = (*n)[:len(*n)-1]
	return last
}

// LeasesOf is the table that holds the given slots, in whatever order they are. Its error
// names a number that is above MaxLeases or there twice.
func LeasesOf(slots iter.Seq[LeaseSlot]) (Leases, error) {
	var l Leases
	for slot := range slots {
		if slot.In.Lease > MaxLeases {
			return Leases{}, fmt.Errorf("lease %d is above the limit of %d", slot.In.Lease, MaxLeases)
		}
		l.growTo(max(l.highest, slot.In.Lease))
		at := l.slot(slot.In.Lease)
		if at.In != nil {
			return Leases{}, fmt.Errorf("lease %d keeps both %s and %s", slot.In.Lease,
				at.In.Address.In(at.Key), slot.In.Address.In(slot.Key))
		}
		*at = slot
	}
	// Ascending numbers are a heap.
	for i := range l.highest {
		if l.slot(i+1).In == nil {
			l.free = append(l.free, i+1)
		}
	}
	return l, nil
}

// Lowest is the lowest free number, from 1, and takes it; 0 when there is none. It
// follows from the set of numbers in use alone.
func (l *Leases) Lowest() uint32 {
	if len(l.free) > 0 {
		return heap.Pop(&l.free).(uint32)
	}
	if l.highest >= MaxLeases {
		return 0
	}
	l.growTo(l.highest + 1)
	return l.highest
}

// Set makes an instance the one that its lease keeps.
func (l *Leases) Set(key registry.ServiceKey, in *registry.Instance) {
	*l.slot(in.Lease) = LeaseSlot{key, in}
}

// Release frees a number that is in use.
func (l *Leases) Release(number uint32) {
	*l.slot(number) = LeaseSlot{}
	heap.Push(&l.free, number)
}

// InUse is the number of leases.
func (l *Leases) InUse() int { return int(l.highest) - len(l.free) }

// Get is the slot of a number, without an instance when the number is not in use.
func (l *Leases) Get(number uint32) LeaseSlot {
	if number == 0 || number > l.highest {
		return LeaseSlot{}
	}
	return *l.slot(number)
}

// At is the instance of one grant of a lease, nil when that is over.
func (l *Leases) At(number uint32, grant registry.Position) (registry.ServiceKey, *registry.Instance) {
	slot := l.Get(number)
	if slot.In == nil || slot.In.Grant != grant {
		return registry.ServiceKey{}, nil
	}
	return slot.Key, slot.In
}

// Each calls do for every lease in the order of numbers.
func (l *Leases) Each(do func(LeaseSlot)) {
	for i := range l.highest {
		if slot := l.slot(i + 1); slot.In != nil {
			do(*slot)
		}
	}
}
