package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// world is a leader that is its own cluster. Its log follows what is installed, unless lost.
type world struct {
	*Service
	state      *state.State
	installErr error
	lost       bool
}

func newWorld(t *testing.T) *world {
	w := &world{state: state.New()}
	w.state.Globals.ClusterID = "c1"
	w.Service = New(Options{State: w, Cluster: w, Dir: t.TempDir(), Now: time.Now, Log: hclog.NewNullLogger()})
	return w
}

func (w *world) Capture() *state.Capture                 { return w.state.Capture() }
func (*world) WaitApplied(context.Context, uint64) error { return nil }
func (*world) ID() string                                { return "n1" }
func (*world) ReadIndex(context.Context) (uint64, error) { return 0, nil }

func (w *world) Propose(context.Context, command.Command) (command.Result, error) {
	return command.Result{Index: w.state.Index + 1}, nil
}

func (w *world) QueryLeader(ctx context.Context, _ string, payload []byte) ([]byte, error) {
	return w.Answer(ctx, payload)
}

func (w *world) Install(_ context.Context, _, _ uint64, snapshot io.Reader, size int64) error {
	s, _, err := state.Read(io.LimitReader(snapshot, size))
	if err != nil {
		panic(err) // as Raft does
	}
	if !w.lost {
		w.state = s
	}
	return w.installErr
}

func (w *world) file(t *testing.T) *bytes.Buffer {
	var b bytes.Buffer
	if err := w.Save(func(int64) io.Writer { return &b }); err != nil {
		t.Fatal(err)
	}
	return &b
}

func TestRestore_TheLogDecidesAnUnknownOutcome(t *testing.T) {
	for name, row := range map[string]struct {
		install, want error
		lost          bool
	}{
		"leader deposed after the others installed": {install: registry.ErrUncertain},
		"leader deposed before":                     {install: registry.ErrUncertain, lost: true, want: registry.ErrUncertain},
		"not the leader any more":                   {install: registry.ErrNotLeader, lost: true, want: registry.ErrNoLeader},
	} {
		w := newWorld(t)
		w.installErr, w.lost = row.install, row.lost
		if _, err := w.RestoreWith(t.Context(), w.file(t), RestoreOptions{}); !errors.Is(err, row.want) {
			t.Errorf("%s: %v, want %v", name, err, row.want)
		}
	}
}

func TestRestore_CarriesABackupOfSeveralChunks(t *testing.T) {
	source, w := newWorld(t), newWorld(t)
	noise := make([]byte, 2*chunkSize)
	rand.Read(noise)
	want := registry.Namespace{ID: "big", Description: hex.EncodeToString(noise)}
	source.state.Namespaces["big"] = want
	if _, err := w.RestoreWith(t.Context(), source.file(t), RestoreOptions{}); err != nil || w.state.Namespaces["big"] != want {
		t.Errorf("not restored: %v", err)
	}
}

func TestRestore_InconsistentStateNeverReachesRaft(t *testing.T) {
	source := newWorld(t)
	source.state.Accounts = &account.Accounts{Bindings: []account.RoleBinding{{Role: "dev", User: "nobody"}}}
	if _, err := newWorld(t).RestoreWith(t.Context(), source.file(t), RestoreOptions{Exact: true}); !errors.Is(err, registry.ErrInvalid) {
		t.Errorf("got %v", err)
	}
}

func TestRestore_OneAtATimeUnlessAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		if err := w.upload(t.Context(), "first", w.file(t)); err != nil {
			t.Fatal(err)
		}
		if _, err := w.RestoreWith(t.Context(), w.file(t), RestoreOptions{}); !errors.Is(err, registry.ErrOverloaded) {
			t.Errorf("beside another: %v", err)
		}
		time.Sleep(abandonAfter)
		if _, err := w.RestoreWith(t.Context(), w.file(t), RestoreOptions{}); err != nil {
			t.Errorf("after the other fell silent: %v", err)
		}
		if _, err := w.ask(t.Context(), request{ID: "first", Step: stepPrepare}); err == nil {
			t.Error("the abandoned restore goes on")
		}
	})
}
