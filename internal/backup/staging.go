package backup

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Topic names the peer queries that Answer handles.
const Topic = "restore"

// The steps of a restore, in order. Only stepInstall changes the cluster.
const (
	stepUpload  = "upload"
	stepPrepare = "prepare"
	stepInstall = "install"
	stepDiscard = "discard"
)

// abandonAfter is how long a silent restore keeps another one from starting.
const abandonAfter = 15 * time.Second

type request struct {
	ID     string
	Step   string
	Offset int64
	Data   []byte
	RestoreOptions
}

type answer struct {
	Result  Result
	Refusal *registry.Error
	Failure string
}

// Answer carries out one step of a restore on the leader, for the node that runs RestoreWith.
func (s *Service) Answer(ctx context.Context, payload []byte) ([]byte, error) {
	return gather.Answer(payload, "decode a step of a restore", func(q request) answer {
		result, err := s.staging.step(ctx, q)
		a := answer{Result: result}
		if err != nil && !errors.As(err, &a.Refusal) {
			a.Failure = err.Error()
		}
		return a
	})
}

// staging owns Options.Dir. Below command.LevelRestore it is the one restore that a leader has in progress.
type staging struct {
	opts Options

	mu      sync.Mutex // held for a whole step; others are refused, not queued
	id      string
	touched time.Time
	size    int64 // of the upload, then of the snapshot
	result  Result
	planned time.Time // zero until the snapshot is prepared
}

var (
	errBusy        = registry.ErrOverloaded.Because("another restore is in progress")
	errInterrupted = registry.ErrNoLeader.Because("the leader changed and nothing was restored: try again")
	errLevelRose   = registry.ErrNotReady.Because("the feature level rose and nothing was restored: try again")
)

func (s *staging) step(ctx context.Context, q request) (Result, error) {
	if !s.mu.TryLock() {
		return Result{}, errBusy
	}
	defer s.mu.Unlock()
	if err := s.claim(q); err != nil {
		return Result{}, err
	}
	var err error
	switch q.Step {
	case stepUpload:
		err = s.receive(q.Offset, q.Data)
	case stepPrepare:
		err = s.prepare(ctx, q.RestoreOptions)
	case stepInstall:
		err = s.install(ctx)
	case stepDiscard:
	default:
		err = registry.Invalid("step", q.Step, "is unknown")
	}
	if err != nil || q.Step == stepInstall || q.Step == stepDiscard {
		s.discard()
	}
	s.touched = time.Now()
	return s.result, err
}

// claim admits the steps of the restore in progress, or the first step of a new one.
func (s *staging) claim(q request) error {
	switch {
	case s.id != "" && q.ID == s.id:
		return nil
	case q.Step != stepUpload || q.Offset != 0:
		return errInterrupted
	case s.id != "" && time.Since(s.touched) < abandonAfter:
		return errBusy
	}
	s.discard()
	s.id = q.ID
	return os.MkdirAll(s.opts.Dir, 0o700)
}

func (s *staging) discard() {
	s.id, s.size, s.result, s.planned = "", 0, Result{}, time.Time{}
	if err := os.RemoveAll(s.opts.Dir); err != nil {
		s.opts.Log.Warn("the files of a restore were not removed", "err", err)
	}
}

func (s *staging) open(name string) (*os.File, error) {
	return os.OpenFile(filepath.Join(s.opts.Dir, name), os.O_RDWR|os.O_CREATE, 0o600)
}

// spool creates a file for an upload to this node; release removes it.
func (s *staging) spool() (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := os.MkdirAll(s.opts.Dir, 0o700); err != nil {
		return nil, err
	}
	return os.CreateTemp(s.opts.Dir, "upload-")
}

func (s *staging) release(upload *os.File) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := errors.Join(upload.Close(), os.RemoveAll(upload.Name())); err != nil {
		s.opts.Log.Warn("the files of a restore were not removed", "err", err)
	}
	_ = os.Remove(s.opts.Dir) // fails while another upload is in it
}

func (s *staging) receive(offset int64, data []byte) error {
	if offset != s.size {
		return errInterrupted
	}
	if s.size += int64(len(data)); s.size > archive.MaxSize {
		return errTooLarge
	}
	upload, err := s.open("upload")
	if err != nil {
		return err
	}
	_, err = upload.WriteAt(data, offset)
	return errors.Join(err, upload.Close())
}

// prepare verifies the upload and makes the snapshot that install hands to Raft.
func (s *staging) prepare(ctx context.Context, o RestoreOptions) error {
	upload, err := s.open("upload")
	if err != nil {
		return err
	}
	defer upload.Close()
	file, err := archive.Open(upload, s.size)
	if err != nil {
		return registry.ErrInvalid.Because(err.Error())
	}
	s.planned = time.Now()
	plan, result, err := s.opts.plan(ctx, file, o)
	if err != nil {
		return err
	}
	if plan.Replaces.Level >= command.LevelRestore {
		return errLevelRose
	}
	s.result = result
	s.result.Index = plan.Index
	return s.writeSnapshot(plan)
}

// writeSnapshot also loads what it wrote: Raft panics on a snapshot that the state refuses.
func (s *staging) writeSnapshot(plan *archive.Plan) error {
	snapshot, err := s.open("snapshot")
	if err != nil {
		return err
	}
	defer snapshot.Close()
	if err := plan.Write(snapshot); err != nil {
		return err
	}
	if s.size, err = snapshot.Seek(0, io.SeekCurrent); err != nil {
		return err
	}
	if _, _, err := state.Read(io.NewSectionReader(snapshot, 0, s.size)); err != nil {
		return registry.ErrInvalid.Because("the backup holds no valid state: " + err.Error())
	}
	return nil
}

func (s *staging) install(ctx context.Context) error {
	if time.Since(s.planned) > archive.StampLead {
		return registry.ErrTimeout.Because("nothing was restored: preparing took longer than " + archive.StampLead.String())
	}
	if s.opts.level() != s.result.Replaced.Level { // a level must never fall
		return errLevelRose
	}
	snapshot, err := s.open("snapshot")
	if err != nil {
		return err
	}
	defer snapshot.Close()
	r := s.result
	logReplacement(s.opts.Log.With("index", r.Index), "replacing all state by a backup", r)
	err = s.opts.Cluster.Install(ctx, r.Replaced.Term, r.Index, snapshot, s.size)
	if errors.Is(err, registry.ErrNotLeader) {
		return errInterrupted
	}
	if err != nil {
		s.opts.Log.Warn("the restore is not confirmed yet", "err", err)
	}
	return err
}
