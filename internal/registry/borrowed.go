package registry

// loan is what a service has while a fallback gives its consumers the instances of another. It is immutable.
type loan struct {
	source ServiceKey
	// list is what consumers get. It is derived and not stored; see State.Link.
	list *Service
}

// Source is the service whose instances the consumers of s get, if s borrows any. s may be nil.
func (s *Service) Source() (source ServiceKey, borrows bool) {
	if s == nil || s.loan == nil {
		return ServiceKey{}, false
	}
	return s.loan.source, true
}

// Served is a published service as its consumers get it: s itself, which may be nil, unless it borrows. A borrowed list
// has the key, revision and stamp of s, and the instances, clusters and protection of the source. Each call returns the same pointer.
func (s *Service) Served() *Service {
	if s == nil || s.loan == nil || s.loan.list == nil {
		return s
	}
	return s.loan.list
}

// OnlyBorrows reports whether a service, which may be nil, exists only because it borrows: it has no instance or setting of its own.
func (s *Service) OnlyBorrows() bool {
	return s != nil && s.loan != nil && s.Len() == 0 && !s.Manual && s.MinInstances == nil
}

// SetSource names the service to borrow from, or none with the zero key. now is the entry time: an empty service that
// stops borrowing is cleaned up as if its last instance had just left.
func (d *Draft) SetSource(source ServiceKey, now int64) {
	if source != (ServiceKey{}) {
		d.next.loan = &loan{source: source}
		return
	}
	if d.next.loan != nil && d.next.Len() == 0 {
		d.next.EmptySince = now
	}
	d.next.loan = nil
}

// Link derives what Served returns for a service that borrows. Call it when both the service and its source are
// published, and before a reader can have the service. It reports false if the source does not exist.
func (s *State) Link(borrower *Service) bool {
	if borrower.loan == nil {
		return true
	}
	source := s.Service(borrower.loan.source)
	if source == nil {
		return false
	}
	// One allocation, since each change of a source links all its borrowers again.
	both := &struct {
		list Service
		loan loan
	}{list: *borrower}
	list := &both.list
	list.instances, list.Clusters, list.EmptySince = source.instances, source.Clusters, 0
	list.ProtectThreshold, list.Manual = source.ProtectThreshold, source.Manual
	both.loan = loan{source.Key, list}
	list.loan = &both.loan
	borrower.loan = list.loan
	return true
}
