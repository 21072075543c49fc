package lease

import "sync/atomic"

// pageSize is the number of slots in a page. A table grows by pages, so growth never
// moves a slot and readers need no lock.
const pageSize = 1 << 16

type page struct {
	scanned [pageSize]scanned
	granted [pageSize]granted
}

func (p *page) slot(i uint32) slot { return slot{&p.scanned[i], &p.granted[i]} }

// pages are the slots of a table, by lease number. Reading takes no lock; whoever grows
// them holds the table's.
type pages struct {
	list atomic.Pointer[[]*page]
	// top is one more than the highest number ever granted.
	top atomic.Uint32
}

// at is the slot of a number, zero when no lease ever had it.
func (p *pages) at(number uint32) slot {
	list := p.all()
	if i := int(number / pageSize); i < len(list) {
		return list[i].slot(number % pageSize)
	}
	return slot{}
}

func (p *pages) all() []*page {
	if list := p.list.Load(); list != nil {
		return *list
	}
	return nil
}

// ensure is the slot of a number, with its page made when missing.
func (p *pages) ensure(number uint32) slot {
	list := p.all()
	need := int(number/pageSize) + 1
	if need > len(list) {
		grown := make([]*page, need)
		copy(grown, list)
		for i := len(list); i < need; i++ {
			grown[i] = new(page)
		}
		p.list.Store(&grown)
		list = grown
	}
	if number >= p.top.Load() {
		p.top.Store(number + 1)
	}
	return list[number/pageSize].slot(number % pageSize)
}

// each calls do for every slot, used or not.
func (p *pages) each(do func(slot)) {
	for _, page := range p.all() {
		for i := range uint32(pageSize) {
			do(page.slot(i))
		}
	}
}
