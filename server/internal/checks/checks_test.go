package checks

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// monitor leads if it is true, and has then not heard of the leases with odd numbers.
type monitor bool

func (m monitor) Unheard(refs []registry.LeaseRef) (unheard []bool, leads bool) {
	if !m {
		return nil, false
	}
	for _, ref := range refs {
		unheard = append(unheard, ref.Number%2 == 1)
	}
	return unheard, true
}

func (m monitor) LastProbes([]registry.InstanceKey) ([]*probe.Result, bool) { return nil, false }

type leader func(request []byte) ([]byte, error)

func (l leader) QueryLeader(_ context.Context, _ string, request []byte) ([]byte, error) {
	return l(request)
}

func TestUnheard_OneValueForEachLeaseWhateverTheLeaderDoes(t *testing.T) {
	refs, odd := make([]registry.LeaseRef, batch+2), make([]bool, batch+2)
	for i := range refs {
		refs[i].Number, odd[i] = uint32(i), i%2 == 1
	}
	unknown := make([]bool, len(refs))
	for name, c := range map[string]struct {
		leader leader
		want   []bool
	}{
		"responds":      {Source{Monitor: monitor(true)}.ServeUnheard, odd},
		"deposed":       {Source{Monitor: monitor(false)}.ServeUnheard, unknown},
		"older release": {func([]byte) ([]byte, error) { return nil, errors.New("topic not known") }, unknown},
	} {
		if got := (Source{monitor(false), c.leader}).Unheard(t.Context(), refs); !slices.Equal(got, c.want) {
			t.Errorf("%s: %d values, beginning with %v", name, len(got), got[:min(4, len(got))])
		}
	}
}
