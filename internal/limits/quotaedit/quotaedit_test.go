package quotaedit

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// cluster is one node that leads. Its log is applied only when a later command has its result.
type cluster struct {
	editor    *Editor
	term      uint64
	applied   registry.Amount
	logged    *registry.Amount
	beforeSet func() error // called once; an ErrUncertain leaves the command in the log
	query     error
	questions int
}

func (c *cluster) Leader() (string, uint64, bool)            { return "n1", c.term, true }
func (c *cluster) ReadIndex(context.Context) (uint64, error) { return 1, nil }
func (c *cluster) Quotas() registry.Quotas {
	return registry.Quotas{{Namespace: "a", Limit: c.applied}}
}

func (c *cluster) Propose(_ context.Context, cmd command.Command) (command.Result, error) {
	if set, ok := cmd.(command.QuotaSet); ok {
		c.logged = &set.Quota.Limit
	}
	if c.logged != nil {
		c.applied, c.logged = *c.logged, nil
	}
	return command.Result{Index: 1, Changed: true}, nil
}

func (c *cluster) ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error) {
	if before := c.beforeSet; before != nil {
		c.beforeSet = nil
		if err := before(); err != nil {
			c.logged = new(cmd.(command.QuotaSet).Quota.Limit)
			return command.Result{}, err
		}
	}
	if term != c.term {
		return command.Result{}, registry.ErrNotLeader
	}
	return c.Propose(ctx, cmd)
}

func (c *cluster) QueryLeader(ctx context.Context, _ string, question []byte) ([]byte, error) {
	if c.questions++; c.query != nil {
		return nil, c.query
	}
	return c.editor.Answer(ctx, question)
}

func (c *cluster) set(t *testing.T, instances, services int64) error {
	if c.editor == nil {
		c.editor = New(c, c)
	}
	limit := registry.Amount{Instances: instances, Services: services, Bytes: Keep}
	_, err := c.editor.Propose(t.Context(), command.QuotaSet{Quota: registry.Quota{Namespace: "a", Limit: limit}})
	return err
}

func (c *cluster) expectBoth(t *testing.T, err error) {
	t.Helper()
	if want := (registry.Amount{Instances: 1, Services: 2}); err != nil || c.applied != want {
		t.Errorf("got %+v, %v, want %+v", c.applied, err, want)
	}
}

func TestEditor_KeepsAChangeWhoseOutcomeWasUnknown(t *testing.T) {
	c := &cluster{beforeSet: func() error { return registry.ErrUncertain }}
	if err := c.set(t, 1, Keep); !errors.Is(err, registry.ErrUncertain) {
		t.Fatal(err)
	}
	c.expectBoth(t, c.set(t, Keep, 2))
}

func TestEditor_KeepsTheChangeOfAnotherLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{}
		c.beforeSet = func() error { c.term, c.applied.Instances = c.term+2, 1; return nil }
		c.expectBoth(t, c.set(t, Keep, 2))
	})
}

func TestEditor_DoesNotRepeatAQuestionWithoutAResponse(t *testing.T) {
	c := &cluster{query: io.ErrUnexpectedEOF}
	if err := c.set(t, 1, Keep); !errors.Is(err, registry.ErrUncertain) || c.questions != 1 {
		t.Errorf("got %v after %d questions", err, c.questions)
	}
}
