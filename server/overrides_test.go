package server

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestOverrideExpirer_ProposesOnlyWhatIsDueAndTriesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		until, batches := time.Now().Add(time.Minute).UnixMilli(), 2
		var late []int64
		e := overrideExpirer{now: time.Now, log: hclog.NewNullLogger()}
		e.due = func(now int64) bool { return batches > 0 && now >= until }
		e.propose = func(_ context.Context, term uint64, c command.Command) (command.Result, error) {
			expire := c.(command.OverrideExpire)
			if late = append(late, expire.Now-until); len(late) == 1 || expire.Term != term {
				return command.Result{}, registry.ErrTimeout
			}
			batches--
			return command.Result{Changed: true}, nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		e.lead(ctx, 7)
		if want := []int64{0, 500, 500}; !slices.Equal(late, want) {
			t.Errorf("proposed %v ms after the limit, want %v", late, want)
		}
	})
}
