package configservice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// follower is a replica that applies the committed states only when it is told to, or catches up.
type follower struct {
	service *Service

	mu       sync.Mutex
	leader   *config.Store
	revision uint64
	waiting  []step
	view     *config.View
	cutOff   bool
	catchUps int
	// commitTime is how long a proposal takes; beforeCommit runs once in the next.
	commitTime   time.Duration
	beforeCommit func()
}

type step struct {
	view *config.View
	keys []config.Key
}

func (f *follower) show(v *config.View) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.view = v
}

func (f *follower) Configs() *config.View {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.view
}

func (*follower) AwaitCurrent(context.Context) {}

func (f *follower) CatchUp(ctx context.Context) error {
	f.mu.Lock()
	f.catchUps++
	cutOff, behind := f.cutOff, len(f.waiting)
	f.mu.Unlock()
	if cutOff {
		<-ctx.Done()
		return registry.ErrNoLeader
	}
	f.apply(behind)
	return nil
}

func (f *follower) apply(steps int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ; steps > 0 && len(f.waiting) > 0; steps-- {
		f.view = f.waiting[0].view
		f.service.ConfigsChanged(f.waiting[0].keys)
		f.waiting = f.waiting[1:]
	}
}

func (f *follower) cut(off bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.cutOff = off
}

// commit makes a write that this node has not applied yet.
func (f *follower) commit(ops ...config.Op) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	plan, revision, err := f.leader.Plan(command.MinServingLevel, config.Write{Ops: ops}, 1, f.revision)
	if err != nil {
		return err
	}
	var keys []config.Key
	for _, r := range plan {
		f.leader.Replace(r)
		keys = append(keys, r.Key)
	}
	f.revision, f.waiting = revision, append(f.waiting, step{f.leader.Freeze(), keys})
	return nil
}

func (f *follower) Propose(_ context.Context, c command.Command) (command.Result, error) {
	time.Sleep(f.commitTime)
	if hook := f.beforeCommit; hook != nil {
		f.beforeCommit = nil
		hook()
	}
	defer f.apply(1000)
	return command.Result{}, f.commit(c.(config.Write).Ops...)
}

func opened(s *Service, k config.Key) Entry { return Entry{gate: s.Gate(nil, nil), key: k} }

func put(dataID, content string) config.Op {
	return config.Op{Action: config.Put, Key: config.NewKey("", "g", dataID), Value: config.Value{Content: content}}
}

// publish commits one write for each content of key "a", and applies the first few.
func (f *follower) publish(t *testing.T, applied int, contents ...string) {
	t.Helper()
	for _, content := range contents {
		if err := f.commit(put("a", content)); err != nil {
			t.Fatal(err)
		}
	}
	f.apply(applied)
	synctest.Wait()
}

func run(t *testing.T, o Options, test func(*testing.T, *follower, *Service)) {
	synctest.Test(t, func(t *testing.T) {
		f := &follower{leader: config.NewStore()}
		f.view, o.Replica = f.leader.Freeze(), f
		f.service = New(o)
		var running sync.WaitGroup
		ctx, stop := context.WithCancel(t.Context())
		running.Go(func() { _ = f.service.Run(ctx) })
		defer running.Wait()
		defer stop()
		test(t, f, f.service)
	})
}

type inbox chan Name

func (i inbox) Notify(n Name) { i <- n }

func (i inbox) want(t *testing.T, want ...Name) {
	t.Helper()
	time.Sleep(time.Minute)
	var got []Name
	for len(i) > 0 {
		got = append(got, <-i)
	}
	if !slices.Equal(slices.Compact(got), want) { // without the reminders
		t.Fatalf("notified of %v, want %v", got, want)
	}
}

var nameA = Name{Group: "g", DataID: "a"}

// listen listens to a name as a client that holds a content, and expects the names that changed already.
func listen(t *testing.T, s *Service, n Name, holds string, changed ...Name) inbox {
	t.Helper()
	heard := make(inbox, 100)
	got, err := s.Gate(nil, nil).Listen(config.Client{}, heard).watch(t.Context(), []Watch{{n, config.MD5(holds)}})
	if err != nil || !slices.Equal(got, changed) {
		t.Fatalf("changed are %v, %v; want %v", got, err, changed)
	}
	return heard
}

func TestRead_SaysAbsentOnlyWithAMajority(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		f.publish(t, 0, "1")
		if v, _, err := opened(s, nameA.Key()).Read(t.Context(), &config.Client{}); err != nil || v == nil {
			t.Fatalf("a follower that is behind reads %v, %v", v, err)
		}
		f.cut(true)
		if v, _, err := opened(s, nameA.Key()).Read(t.Context(), &config.Client{}); err != nil || v.Content != "1" || f.catchUps != 1 {
			t.Errorf("present content without a majority: %v, %v, %d read indexes", v, err, f.catchUps)
		}
		if _, _, err := opened(s, config.NewKey("", "g", "b")).ReadNamed(t.Context(), ""); !Unavailable(err) {
			t.Errorf("an absent key without a majority: %v", err)
		}
	})
}

func TestService_OffOrBelowItsLevelRefusesReadsAndKeepsListenersWaiting(t *testing.T) {
	for _, disabled := range []bool{true, false} {
		run(t, Options{Disabled: disabled}, func(t *testing.T, f *follower, s *Service) {
			view := f.Configs()
			if !disabled {
				f.show(nil)
			}
			_, _, err := opened(s, nameA.Key()).Read(t.Context(), &config.Client{})
			if _, written := s.write(t.Context(), f, config.Write{Ops: []config.Op{put("a", "1")}}); !Unavailable(err) || !Unavailable(written) {
				t.Errorf("read: %v; write: %v", err, written)
			}
			heard := listen(t, s, nameA, "held")
			heard.want(t)
			f.show(view)
			if s.ConfigsReset(); disabled {
				heard.want(t)
			} else {
				heard.want(t, nameA)
			}
		})
	}
}

func TestListener_IsNeverSentBackByANodeThatIsBehind(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		f.publish(t, 1, "1", "2")
		listen(t, s, nameA, "2").want(t)

		// After a rollback the checksums are equal, and the node has the change in between still to apply.
		f.publish(t, 0, "3", "2")
		heard := listen(t, s, nameA, "2")
		f.apply(1)
		heard.want(t)
	})
}

func TestListener_WaitsQuietlyWithoutAMajorityAndHearsAfterwards(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		f.publish(t, 1, "1")
		f.cut(true)
		heard := listen(t, s, nameA, "0")
		heard.want(t)
		f.cut(false)
		heard.want(t, nameA)
	})
}

func TestListener_HearsOfCreationInItsOwnSpellingButNotOfEqualContent(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		public := Name{"public", "g", "a"}
		one, other := listen(t, s, nameA, ""), listen(t, s, public, "")
		f.publish(t, 1, "1")
		one.want(t, nameA)
		other.want(t, public)
		if f.catchUps != 1 {
			t.Errorf("%d read indexes for one change", f.catchUps)
		}
		heard := listen(t, s, nameA, "1")
		f.publish(t, 1, "1")
		heard.want(t)
	})
}

// A client that was sent to read may hold anything until it listens again.
func TestListener_HearsOfARollbackToTheChecksumThatItReported(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		f.publish(t, 2, "1", "2")
		heard := listen(t, s, nameA, "1", nameA)
		f.publish(t, 1, "1")
		if len(heard) != 1 {
			t.Errorf("%d notifications, want 1", len(heard))
		}
	})
}

func TestListener_IsRemindedAFewTimesUnlessItListensAgain(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		forgetful, attentive := listen(t, s, nameA, ""), make(inbox, 100)
		l := s.Gate(nil, nil).Listen(config.Client{}, attentive)
		_, before := l.watch(t.Context(), []Watch{{nameA, ""}})
		f.publish(t, 1, "1")
		time.Sleep(reminderTick * 3 / 4)
		_, after := l.watch(t.Context(), []Watch{{nameA, config.MD5("1")}})
		time.Sleep(time.Hour)
		if len(forgetful) != 1+maxReminders || len(attentive) != 1 || before != nil || after != nil {
			t.Errorf("%d and %d notifications; %v, %v", len(forgetful), len(attentive), before, after)
		}
	})
}

// The Go SDK overlooks notifications for as long as it reads the keys of an earlier change, and then listens only to those.
func TestListener_IsRemindedAgainAfterEachRoundForFiveMinutes(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		busy := make(inbox, 1000)
		l := s.Gate(nil, nil).Listen(config.Client{}, busy)
		listenTo := func(name Name) {
			if _, err := l.watch(t.Context(), []Watch{{name, ""}}); err != nil {
				t.Fatal(err)
			}
		}
		listenTo(nameA)
		f.publish(t, 1, "1")
		changed := time.Now()
		time.Sleep(10 * time.Second)
		for range 20 {
			overlooked := len(busy)
			age := time.Since(changed)
			listenTo(Name{Group: "g", DataID: "other"})
			time.Sleep(20 * time.Second)
			if reminded := len(busy) > overlooked; reminded != (age < 5*time.Minute) {
				t.Errorf("a listen %v after the change: reminded %t", age, reminded)
			}
		}
	})
}

func TestListener_BeyondALimitAddsNothing(t *testing.T) {
	run(t, Options{Limits: Limits{KeysPerListener: 2}}, func(t *testing.T, _ *follower, s *Service) {
		watch := func(l *Listener, dataIDs string) error {
			var watches []Watch
			for id := range strings.SplitSeq(dataIDs, " ") {
				watches = append(watches, Watch{Name: Name{Group: "g", DataID: id}})
			}
			_, err := l.watch(t.Context(), watches)
			return err
		}
		one, two := s.Gate(nil, nil).Listen(config.Client{Address: "127.0.0.1"}, nil), s.Gate(nil, nil).Listen(config.Client{Address: "127.0.0.2"}, nil)
		if err := errors.Join(watch(one, "a b"), watch(one, "b a")); err != nil {
			t.Fatal(err)
		}
		for _, err := range []error{watch(one, "c"), watch(two, "a b c")} {
			if !errors.Is(err, registry.ErrTooManyInstances) {
				t.Errorf("beyond a limit: %v", err)
			}
		}
		if got := s.Listeners(ListenerQuery{Address: "127.0.0.2"}); len(got) != 0 {
			t.Errorf("a refused request added %v", got)
		}
		one.Close()
		if err := watch(two, "a b"); err != nil || len(s.Listeners(ListenerQuery{Key: nameA.Key()})) != 1 {
			t.Errorf("after Close: %v, listeners %v", err, s.Listeners(ListenerQuery{Key: nameA.Key()}))
		}
	})
}

func TestWrite_LargeOnesGoOneAtATimeAndSmallOnesPassThem(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		f.commitTime = 4 * time.Second
		large, began := put("a", strings.Repeat("x", largeLaneBytes)), time.Now()
		errs := make(chan error, 4)
		for range cap(errs) {
			go func() { _, err := s.write(t.Context(), f, config.Write{Ops: []config.Op{large}}); errs <- err }()
		}
		synctest.Wait()
		if _, err := s.write(t.Context(), f, config.Write{Ops: []config.Op{put("b", "1")}}); err != nil || time.Since(began) != f.commitTime {
			t.Errorf("the small write: %v after %s", err, time.Since(began))
		}
		overloaded := 0
		for range cap(errs) {
			if errors.Is(<-errs, registry.ErrOverloaded) {
				overloaded++
			}
		}
		if overloaded != 1 || time.Since(began) != 3*f.commitTime {
			t.Errorf("%d were refused, and all took %s", overloaded, time.Since(began))
		}
	})
}

func TestWriteEach_FollowsItsPolicyAlsoForAKeyThatIsCreatedMeanwhile(t *testing.T) {
	const count, taken = config.MaxOps + 10, 5
	for policy, want := range map[Policy][2]int{Abort: {taken, count - taken - 1}, Skip: {count - 1, 1}, Overwrite: {count, 0}} {
		run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
			var ops []config.Op
			for i := range count {
				ops = append(ops, put(fmt.Sprint(i), "imported"))
			}
			f.beforeCommit = func() { _ = f.commit(put(fmt.Sprint(taken), "theirs")) }
			out, err := s.Gate(f, nil).For(Principal{}).Writer().WriteEach(t.Context(), registry.Origin{}, ops, policy)
			if got := [2]int{len(out.Written), len(out.Skipped)}; err != nil || got != want || (out.Conflict != nil) != (policy == Abort) {
				t.Errorf("policy %d: written and skipped %v, want %v; conflict %v, %v", policy, got, want, out.Conflict, err)
			}
			if got := f.Configs().Get(ops[taken].Key).Formal.Content; (got == "imported") != (policy == Overwrite) {
				t.Errorf("policy %d leaves %q", policy, got)
			}
		})
	}
}
