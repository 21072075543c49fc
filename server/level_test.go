package server

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// levelWorld is a cluster of three as raiseLevel sees it from n1.
type levelWorld struct {
	mu     sync.Mutex
	third  roster.Member
	level  uint32
	rounds int
}

// View has a removed member too, which never responds.
func (w *levelWorld) View(context.Context) roster.View {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rounds++
	current := roster.Member{Record: roster.Record{Level: fsm.Level}, Configured: true, Reachable: true}
	return roster.View{current, current, w.third, {Record: roster.Record{State: roster.Removed}}}
}

func (w *levelWorld) ProposeAsLeader(_ context.Context, _ uint64, c command.Command) (command.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.level = c.(command.FeatureLevel).Level
	return command.Result{}, nil
}

func (w *levelWorld) answer(level uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.third.Reachable, w.third.Level = true, level
}

func (w *levelWorld) seen() (level uint32, rounds int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.level, w.rounds
}

func (w *levelWorld) present() uint32 {
	level, _ := w.seen()
	return level
}

// A member that is down, or of an older version, is not left
// behind: it would stop at the first entry that it cannot read.
func TestRaiseLevel_WaitsForEveryMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &levelWorld{level: command.MinServingLevel, third: roster.Member{Record: roster.Record{Level: fsm.Level}, Configured: true}}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan struct{})
		go func() {
			defer close(done)
			raiseLevel(ctx, 3, w, w.present, fsm.Level, hclog.NewNullLogger())
		}()
		time.Sleep(time.Minute)
		synctest.Wait()
		if level, rounds := w.seen(); level != command.MinServingLevel || rounds < 10 || rounds > 30 {
			t.Fatalf("level %d after %d rounds without an answer of n3", level, rounds)
		}
		w.answer(command.MinServingLevel)
		time.Sleep(time.Minute)
		synctest.Wait()
		if level := w.present(); level != command.MinServingLevel {
			t.Fatalf("level %d beside a member that knows no higher one", level)
		}
		w.answer(fsm.Level)
		<-done
		if level := w.present(); level != fsm.Level {
			t.Fatalf("level %d when all know %d", level, fsm.Level)
		}
	})
}
