package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// world is a leader that is its own cluster. It counts the commands, and keeps the snapshot that they carry.
type world struct {
	*Service
	state    *state.State
	commands int
	staged   bytes.Buffer
}

func newWorld(t *testing.T) *world {
	w := &world{state: state.New()}
	w.state.Globals.ClusterID = "c1"
	w.Service = New(Options{State: withoutFallbacks{w}, Cluster: w, Memory: memory{}, Dir: t.TempDir(), Now: time.Now, Log: hclog.NewNullLogger()})
	return w
}

func (w *world) Capture() *state.Capture                 { return w.state.Capture() }
func (*world) Configs() *config.View                     { return new(config.View) }
func (*world) WaitApplied(context.Context, uint64) error { return nil }
func (*world) ID() string                                { return "n1" }
func (*world) ReadIndex(context.Context) (uint64, error) { return 0, nil }

type withoutFallbacks struct{ *world }

func (withoutFallbacks) Service(registry.ServiceKey) *registry.Service { return nil }
func (withoutFallbacks) Fallbacks() fallback.Rules                     { return fallback.Rules{} }
func (withoutFallbacks) IsMirror(string) bool                          { return false }

func (w *world) Propose(_ context.Context, cmd command.Command) (command.Result, error) {
	w.commands++
	if chunk, is := cmd.(command.RestoreChunk); is && chunk.Offset == uint64(w.staged.Len()) {
		w.staged.WriteString(chunk.Data)
	}
	return command.Result{Index: uint64(w.commands)}, nil
}

func (w *world) file(t *testing.T) *bytes.Buffer {
	var b bytes.Buffer
	if err := w.Save(func(int64) io.Writer { return &b }); err != nil {
		t.Fatal(err)
	}
	return &b
}

func TestRestore_CarriesABackupOfSeveralChunks(t *testing.T) {
	source, w := newWorld(t), newWorld(t)
	noise := make([]byte, 2*logChunkSize)
	rand.Read(noise)
	want := registry.Namespace{ID: "big", Description: hex.EncodeToString(noise)}
	source.state.Namespaces["big"] = want
	if _, err := w.Restore(t.Context(), source.file(t), RestoreOptions{}); err != nil {
		t.Fatal(err)
	}
	if got, _, err := state.Read(&w.staged); err != nil || got.Namespaces["big"] != want {
		t.Errorf("not restored: %v", err)
	}
}

func TestRestore_InconsistentStateNeverReachesRaft(t *testing.T) {
	source := newWorld(t)
	source.state.Accounts = &account.Accounts{Bindings: []account.RoleBinding{{Role: "dev", User: "nobody"}}}
	w := newWorld(t)
	if _, err := w.Restore(t.Context(), source.file(t), RestoreOptions{Exact: true}); !errors.Is(err, registry.ErrInvalid) || w.commands != 0 {
		t.Errorf("got %v after %d commands", err, w.commands)
	}
}
