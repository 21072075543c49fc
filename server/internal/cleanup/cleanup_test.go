package cleanup

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// slowLog holds empty services and takes 20 ms for a commit.
type slowLog struct {
	mu                     sync.Mutex
	empty                  map[command.ServiceDelete]bool
	fail                   error
	proposed, flying, most int
}

func (l *slowLog) EmptyServices(_ int64, limit int) []command.ServiceDelete {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.empty))[:min(limit, len(l.empty))]
}

func (l *slowLog) ProposeAsLeader(_ context.Context, _ uint64, c command.Command) (command.Result, error) {
	l.mu.Lock()
	l.proposed++
	l.flying++
	l.most = max(l.most, l.flying)
	l.mu.Unlock()
	time.Sleep(20 * time.Millisecond)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flying--
	if l.fail != registry.ErrTimeout { // after a failed guard the service is in use, so not empty either
		delete(l.empty, c.(command.ServiceDelete))
	}
	return command.Result{}, l.fail
}

// oneRound lets a cleaner work on so many services until just before its second round.
func oneRound(t *testing.T, services int, fail error) *slowLog {
	t.Helper()
	l := &slowLog{empty: map[command.ServiceDelete]bool{}, fail: fail}
	for i := range services {
		l.empty[command.ServiceDelete{Key: registry.NewServiceKey("public", "g", strconv.Itoa(i))}] = true
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*interval-time.Millisecond)
		defer cancel()
		Cleaner{State: l, Leader: l, TTL: time.Minute, Now: time.Now, Log: hclog.NewNullLogger()}.Lead(ctx, 1)
	})
	return l
}

func TestCleaner_RemovesAllThatIsDueInOneRound(t *testing.T) {
	if l := oneRound(t, perLook+1000, nil); len(l.empty) > 0 || l.most != inFlight {
		t.Errorf("%d services are left, with up to %d removals at once", len(l.empty), l.most)
	}
}

func TestCleaner_GoesOnAfterAFailedGuard(t *testing.T) {
	if l := oneRound(t, 4*inFlight, &registry.Error{Code: registry.CodeGuardFailed}); l.proposed != 4*inFlight {
		t.Errorf("%d removals were proposed", l.proposed)
	}
}

func TestCleaner_EndsTheRoundAtAFailure(t *testing.T) {
	if l := oneRound(t, 4*inFlight, registry.ErrTimeout); l.proposed > inFlight+1 {
		t.Errorf("%d removals were proposed", l.proposed)
	}
}
