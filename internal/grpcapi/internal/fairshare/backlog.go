package fairshare

// backlog is a heap of the shares that have waiters, the least served first.
type backlog []*Share

func (q backlog) Len() int           { return len(q) }
func (q backlog) Less(i, j int) bool { return q[i].served < q[j].served }

func (q backlog) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].at, q[j].at = i, j
}

// Push implements heap.Interface.
func (q *backlog) Push(x any) {
	s := x.(*Share)
	s.at = len(*q)
	*q = append(*q, s)
}

// Pop implements heap.Interface.
func (q *backlog) Pop() any {
	last := len(*q) - 1
	s := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return s
}
