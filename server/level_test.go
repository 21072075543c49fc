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
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// levelWorld is a cluster of three as raiseLevel sees it from n1.
type levelWorld struct {
	mu      sync.Mutex
	answers map[string][]byte
	level   uint32
	rounds  int
}

func (w *levelWorld) ID() string { return "n1" }
func (w *levelWorld) Members() []report.Member {
	return []report.Member{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}}
}
func (w *levelWorld) QueryPeers(context.Context, string, []byte) map[string][]byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rounds++
	return w.answers
}
func (w *levelWorld) ProposeAsLeader(_ context.Context, _ uint64, c command.Command) (command.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.level = c.(command.FeatureLevel).Level
	return command.Result{}, nil
}

func (w *levelWorld) answer(answers map[string][]byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.answers = answers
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

// A member that is down, or of a version that does not know the question, is not left
// behind: it would stop at the first entry that it cannot read.
func TestRaiseLevel_WaitsForEveryMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own, _ := Options{}.answerLevel(t.Context(), nil)
		w := &levelWorld{level: 1, answers: map[string][]byte{"n2": own}}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan struct{})
		go func() {
			defer close(done)
			raiseLevel(ctx, 3, w, w.present, fsm.Level, hclog.NewNullLogger())
		}()
		time.Sleep(time.Minute)
		synctest.Wait()
		if level, rounds := w.seen(); level != 1 || rounds < 10 || rounds > 30 {
			t.Fatalf("level %d after %d rounds without an answer of n3", level, rounds)
		}
		w.answer(map[string][]byte{"n2": own, "n3": {1}})
		time.Sleep(time.Minute)
		synctest.Wait()
		if level := w.present(); level != 1 {
			t.Fatalf("level %d beside a member that knows level 1", level)
		}
		w.answer(map[string][]byte{"n2": own, "n3": own})
		<-done
		if level := w.present(); level != fsm.Level {
			t.Fatalf("level %d when all know %d", level, fsm.Level)
		}
	})
}
