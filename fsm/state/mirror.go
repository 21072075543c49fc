package state

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// SetMirrors replaces the records, with the digest. If one has become stale or live, the caller chooses the sources again.
func (s *State) SetMirrors(next mirror.Mirrors) {
	rehash(&s.Sum, s.Mirrors, next, codec.AppendMirror)
	s.Mirrors, s.Fallbacks = next, s.Fallbacks.WithStale(next.Stale())
}

// SetLoans replaces the records, with the digest.
func (s *State) SetLoans(next mirror.Loans) {
	rehash(&s.Sum, s.Loans, next, codec.AppendLoan)
	s.Loans = next
}

// SetKeeps replaces the records, with the digest.
func (s *State) SetKeeps(next mirror.Keeps) {
	rehash(&s.Sum, s.Keeps, next, codec.AppendKeep)
	s.Keeps = next
}

func rehash[R comparable](sum *Sum, before, after []R, record func([]byte, *R) []byte) {
	for i := range max(len(before), len(after)) {
		was, is := i < len(before), i < len(after)
		if was && is && before[i] == after[i] {
			continue
		}
		if was {
			sum.Sub(HashOf(record(nil, &before[i])))
		}
		if is {
			sum.Add(HashOf(record(nil, &after[i])))
		}
	}
}

// linkRecord adds a mirror, a loan or a keep of a snapshot to those before it.
func linkRecord[L ~[]R, R interface {
	Compare(R) int
	Checked() (R, error)
}](list *L, stored R) error {
	r, err := stored.Checked()
	if n := len(*list); n == mirror.MaxRecords || n > 0 && (*list)[n-1].Compare(r) >= 0 {
		return fmt.Errorf("%+v is out of order or beyond the limit", r)
	}
	*list = append(*list, r)
	return err
}

// HasFallback reports whether a namespace, or a group in it, has a rule.
func (s *State) HasFallback(namespace string) bool {
	return slices.ContainsFunc(s.Fallbacks.All(), func(r *fallback.Rule) bool { return r.Namespace == namespace })
}

// FitsMirrors is the ErrInvalid for a backup that has something of its own where the cluster has a mirror.
func (s *State) FitsMirrors(live mirror.Mirrors) error {
	for _, m := range live {
		if !s.Mirrors.Has(m.Namespace) && (s.Reg.Size(m.Namespace) > 0 || s.HasFallback(m.Namespace)) {
			return registry.ErrInvalid.Because(fmt.Sprintf("nothing was restored: the backup has services or a fallback in namespace %s, "+
				"which is a mirror now; give the mirror of link %s another namespace first", m.Namespace, m.Link))
		}
	}
	return nil
}

// adoptLinks replaces the mirrors of a backup by those of live, as if the backup had held them.
func (s *State) adoptLinks(live *State) {
	for _, m := range s.Mirrors {
		for _, svc := range s.Reg.Services(m.Namespace) {
			s.countService(svc, s.Sum.Sub, -1)
			s.Remove(svc.Key)
		}
		if s.Reg.Known(m.Namespace) {
			s.Reg.DropNamespace(m.Namespace)
			s.Sum.Sub(HashOf(codec.AppendKnown(nil, m.Namespace)))
		}
	}
	for _, m := range live.Mirrors {
		for _, svc := range live.Reg.Services(m.Namespace) {
			instances := make([]*registry.Instance, svc.Len())
			for i, in := range svc.Instances() {
				instances[i] = s.Shown(in.In(svc.Key), new(*in.Registered()))
			}
			if added := s.Reg.AddNamespace(m.Namespace); added {
				s.Sum.Add(HashOf(codec.AppendKnown(nil, m.Namespace)))
			}
			s.countService(svc, s.Sum.Add, 1)
			s.Publish(registry.Assemble(*svc, instances))
		}
	}
	s.SetMirrors(live.Mirrors)
	s.SetLoans(live.Loans)
	s.SetKeeps(live.Keeps)
}

// countService puts a service with its instances into the digest and the ledger, or takes it out.
func (s *State) countService(svc *registry.Service, digest func(Sum), sign int64) {
	record := codec.AppendService(nil, svc)
	digest(HashOf(record))
	for _, in := range svc.Instances() {
		record = codec.AppendInstance(record[:0], svc.Key, in.Registered())
		digest(HashOf(record))
		s.ledger.Instance(svc.Key.Namespace, in.Registered(), sign)
	}
}
