package ring

import "sort"

// blockEvents is the number of events in a block.
const blockEvents = 256

// queue holds events in the order of their indexes, the oldest at position 0. It keeps them in blocks, so that
// none is ever moved: one slice would be copied as a whole, inside Apply, each time that it ran out of room.
// The zero value is empty.
type queue struct {
	blocks []*[blockEvents]Event
	first  int // the place of position 0 in the first block
	length int
}

func (q *queue) len() int { return q.length }

func (q *queue) at(position int) *Event {
	place := q.first + position
	return &q.blocks[place/blockEvents][place%blockEvents]
}

func (q *queue) push(e Event) {
	if q.first+q.length == len(q.blocks)*blockEvents {
		q.blocks = append(q.blocks, new([blockEvents]Event))
	}
	*q.at(q.length) = e
	q.length++
}

// pop drops the oldest event.
func (q *queue) pop() {
	*q.at(0) = Event{}
	q.first++
	q.length--
	if q.first == blockEvents {
		q.blocks[0] = nil
		q.blocks = q.blocks[1:]
		q.first = 0
	}
}

// firstFrom is the position of the first event with that index or a higher one, or the length.
func (q *queue) firstFrom(index uint64) int {
	return sort.Search(q.length, func(i int) bool { return q.at(i).Index >= index })
}

// firstAfter is the position of the first event with a higher index, or the length.
func (q *queue) firstAfter(index uint64) int {
	return sort.Search(q.length, func(i int) bool { return q.at(i).Index > index })
}
