package publish

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func large(n int) []registry.Spec {
	all := specs(make([]uint16, n)...)
	for i := range all {
		all[i].Port, all[i].Metadata = uint16(i), registry.Metadata{{Key: "k", Value: strings.Repeat("v", 16_000)}}
	}
	return all
}

// refusing answers every command with one error.
type refusing struct {
	Writer
	err error
}

func (r refusing) Propose(context.Context, command.Command) (command.Result, error) {
	return command.Result{}, r.err
}

func TestRefusedSet_IsNeitherKeptNorRepeated(t *testing.T) {
	r := newReplica(t)
	r.manager.opts.Writer = refusing{err: registry.ErrTooManyInstances}
	if err := r.manager.Publish(t.Context(), "c1", Change{Service: orders, Specs: large(5)}); !errors.Is(err, registry.ErrTooManyInstances) {
		t.Fatalf("got %v, want the refusal", err)
	}
	r.manager.reconcilers.Wait()
	if wants, bytes := len(r.manager.open["c1"].wants), r.manager.open["c1"].memory.Bytes(); wants != 0 || bytes != 0 {
		t.Errorf("%d sets of %d bytes are kept", wants, bytes)
	}
}

func TestBacklog_IsBoundedAndLeavesRoomForSmallClients(t *testing.T) {
	m := newReplica(t).manager
	m.opts.Writer, m.opts.Hold = refusing{err: registry.ErrNoLeader}, time.Microsecond
	set, ids := large(50), []string{"small"}
	for c := range 10 {
		id := "flood" + strconv.Itoa(c)
		ids = append(ids, id)
		m.Open(id, "", "", "")
		for i := range 20 {
			_ = m.Publish(t.Context(), id, Change{Service: registry.NewServiceKey("", "", strconv.Itoa(i)), Specs: set}) // kept or not, it fails
		}
	}
	kept := int64(0)
	for _, s := range m.open {
		s.mu.Lock()
		kept += int64(len(s.wants)) * sizeOf(set)
		s.mu.Unlock()
	}
	if limit := m.opts.Memory.Stats().Limit; kept > limit {
		t.Errorf("%d bytes wait, the limit is %d", kept, limit)
	}
	m.Open("small", "", "", "")
	if err := m.Publish(t.Context(), "small", Change{Service: orders, Specs: large(1)}); !errors.Is(err, registry.ErrTimeout) {
		t.Errorf("a small set: %v, want it to wait", err)
	}
	for _, id := range ids {
		m.Close(id, true)
	}
	if m.reconcilers.Wait(); m.opts.Memory.Stats().Used != 0 {
		t.Errorf("%d bytes are counted after all connections ended", m.opts.Memory.Stats().Used)
	}
}

// copying applies a copy of a set, as a state does.
type copying struct{ *replica }

func (c copying) Propose(ctx context.Context, cmd command.Command) (command.Result, error) {
	return c.replica.Propose(ctx, command.SessionPublish{Specs: large(len(cmd.(command.SessionPublish).Specs))})
}

func TestCommittedSet_SharesLargeMetadataWithTheState(t *testing.T) {
	r := newReplica(t)
	r.manager.opts.Writer = copying{r}
	if err := r.manager.Publish(t.Context(), "c1", Change{Service: orders, Specs: large(1)}); err != nil {
		t.Fatal(err)
	}
	w, stored := r.manager.open["c1"].wants[orders], &r.applied[0].Metadata[0]
	if &w.specs[0].Metadata[0] != stored || &w.committed[0].Metadata[0] != stored {
		t.Error("the connection keeps a copy of the metadata")
	}
}
