package configservice

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

var errNoRight = errors.New("no right")

// rights may read and write the dataIds that it lists.
type rights struct {
	account.Caller
	read, write []string
}

func (*rights) SomeConfig(_, _, _ string) (account.Grant, error) { return nil, nil }

func (*rights) Name() string { return "user" }

func (r *rights) Config(_, _, dataID string, write bool) (account.Grant, error) {
	if write && slices.Contains(r.write, dataID) || !write && slices.Contains(r.read, dataID) {
		return nil, nil
	}
	return nil, errNoRight
}

type ownRoster struct{ *Service }

func (r ownRoster) Listeners(_ context.Context, q ListenerQuery) ([]Listening, []string) {
	return r.Service.Listeners(q), nil
}

func TestView_ShowsOnlyWhatTheCallerMayRead(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		if err := f.commit(put("a", "1"), put("b", "2")); err != nil {
			t.Fatal(err)
		}
		gate := s.Gate(f, ownRoster{s})
		all, user := gate.For(Principal{}), gate.For(Principal{Caller: &rights{read: []string{"a"}, write: []string{"b"}}})
		view, err := user.Confirmed(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		a, b := f.view.Get(nameA.Key()), f.view.Get(put("b", "").Key)
		for name, got := range map[string][]*config.Config{
			"Search":              slices.Collect(view.Search(config.Query{Namespace: a.Key.Namespace, Allowed: all.Readable})),
			"Stored":              slices.Collect(view.Stored("")),
			"Stored in namespace": slices.Collect(view.Stored(a.Key.Namespace)),
		} {
			if !slices.Equal(got, []*config.Config{a}) {
				t.Errorf("%s yields %d configurations", name, len(got))
			}
		}
		if e, err := user.Open(b.Key); !errors.Is(err, errNoRight) || view.Get(e) != nil {
			t.Errorf("Open: %v", err)
		}
		if got, err := view.ByID([]uint64{b.Formal.ID}).Get(b.Formal.ID); got != nil || !errors.Is(err, errNoRight) {
			t.Errorf("ByID: %v, %v", got, err)
		}
		if _, _, err := all.Watch(t.Context(), gate.Listen(config.Client{Address: "127.0.0.1"}, unheard{}),
			[]Watch{{Name: nameA}, {Name: Name{Group: "g", DataID: "b"}}}); err != nil {
			t.Fatal(err)
		}
		if got := user.ListenersAt(t.Context(), "127.0.0.1"); len(got) != 1 || got[0].Key != a.Key {
			t.Errorf("ListenersAt: %v", got)
		}
		if _, err := user.Held(t.Context()); !errors.Is(err, ErrHold) {
			t.Errorf("Held: %v", err)
		}
	})
}

func TestWriter_StoresNothingUnlessAllIsPermitted(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		w := s.Gate(f, nil).For(Principal{Caller: &rights{read: []string{"a", "b"}, write: []string{"a"}}}).Writer()
		both := []config.Op{put("a", "1"), put("b", "2")}
		if _, err := w.Write(t.Context(), config.Write{Ops: both}); !errors.Is(err, errNoRight) {
			t.Errorf("Write: %v", err)
		}
		if _, err := w.WriteEach(t.Context(), registry.Origin{}, both, Overwrite); !errors.Is(err, errNoRight) {
			t.Errorf("WriteEach: %v", err)
		}
		if _, err := w.Write(t.Context(), config.Write{Ops: []config.Op{{Action: config.Purge, Key: nameA.Key()}}}); !errors.Is(err, ErrPurge) {
			t.Errorf("a purge: %v", err)
		}
		if _, err := w.ReleaseHold(t.Context()); !errors.Is(err, ErrHold) {
			t.Errorf("ReleaseHold: %v", err)
		}
		if f.revision != 0 {
			t.Errorf("the revision is %d", f.revision)
		}
	})
}

func TestPoll_HasEachSpellingOnceUnlessItWasRevoked(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		user := &rights{read: []string{"a"}}
		p := s.Gate(f, nil).For(Principal{Caller: user}).Poll(config.Client{})
		defer p.End(false)
		bare, public := Name{Group: "g", DataID: "a"}, Name{Tenant: "public", Group: "g", DataID: "a"}
		for _, name := range []Name{public, bare, public} {
			p.Notify(name)
		}
		<-p.Arrived()
		if got, err := p.Changed(); err != nil || !slices.Equal(got, []Name{bare, public}) {
			t.Error(got, err)
		}
		user.read = nil
		if got, err := p.Changed(); got != nil || !errors.Is(err, errNoRight) {
			t.Errorf("after the revocation: %v, %v", got, err)
		}
	})
}

func (ownRoster) Lost(context.Context) []string { return nil }

func (ownRoster) RestartedWithin(time.Duration) bool { return false }
