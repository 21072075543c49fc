package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// logChunkSize is how many bytes of a backup one log entry carries. Other writes pass between chunks.
	logChunkSize = 240 << 10
	// chunkTimeout is how long a chunk waits for a leader.
	chunkTimeout = 30 * time.Second
	// switchTimeout bounds the wait for the switch, in which a majority loads the state.
	switchTimeout = 2 * time.Minute
	retryPause    = 100 * time.Millisecond
)

// Restore replaces the state of the cluster by the backup in from, apart from what running clients have registered,
// unless o.Exact is set. It verifies the backup on this node, writes it to the log and commits the switch. Both
// commands may be repeated, so a change of leader only delays it. It blocks until a majority and this node hold the backup.
//
// After registry.ErrUncertain the restore may or may not take effect. Any other error changed nothing: registry.ErrInvalid
// refuses the file, ErrUnsupported its feature level, ErrGuardFailed means that another restore has displaced this one or that
// a member lacks the memory, and ErrOverloaded and ErrNoLeader say to try again.
func (s *Service) Restore(ctx context.Context, from io.Reader, o RestoreOptions) (Result, error) {
	if err := s.opts.catchUp(ctx); err != nil { // before the upload, which may take minutes
		return Result{}, err
	}
	upload, err := s.spool.create()
	if err != nil {
		return Result{}, err
	}
	defer s.spool.release(upload)
	size, err := io.Copy(upload, io.LimitReader(uploadReader{from}, archive.MaxSize+1))
	if err != nil {
		return Result{}, err
	}
	if size > archive.MaxSize {
		return Result{}, errTooLarge
	}
	var loaded archive.Scale
	file, err := archive.Open(upload, size, loaded.Add)
	if err != nil {
		return Result{}, registry.ErrInvalid.Because(err.Error())
	}
	result, err := s.opts.plan(ctx, file, loaded.Bytes, o)
	if err != nil {
		return Result{}, err
	}
	saved, _, err := state.Read(file.Snapshot())
	if err != nil { // Apply would refuse it too, but hold up all writes for that
		return Result{}, registry.ErrInvalid.Because(fmt.Sprintf("the backup holds no valid state: %v: %v", archive.ErrDamaged, err))
	}
	snapshot := file.Snapshot()
	stateBytes := file.Manifest.StateBytes
	if result.KeptLive {
		s.keepFailovers(saved, &result)
	}
	if result.LeftOut > 0 {
		stateBytes, err = overwrite(upload, saved)
		if err != nil {
			return Result{}, fmt.Errorf("nothing was restored: %w", err)
		}
		snapshot = io.NewSectionReader(upload, 0, stateBytes)
	}

	id, log := rand.Text(), s.opts.Log
	log.Info("restore: writing the backup to the log", "bytes", stateBytes)
	if err := s.stage(ctx, id, snapshot); err != nil {
		return Result{}, err
	}
	if !archive.KeepsDrafts(file.Manifest.BackupContents, result.Replaced) {
		result.DroppedDrafts = len(s.opts.State.Configs().Drafts)
	}
	logSwitch(log, result)
	switched, err := s.commit(ctx, switchTimeout, command.RestoreSwitch{
		ID: id, Size: uint64(stateBytes), KeepAccounts: result.KeptAccounts, KeepLive: result.KeptLive,
	})
	if errors.Is(err, registry.ErrUncertain) {
		return Result{}, registry.ErrUncertain.Because("the restore is not confirmed: either all members will hold the backup or none")
	}
	if err != nil {
		return Result{}, err
	}
	result.Index = switched.Index
	return result, nil
}

// uploadReader tells the client's faults from those of the disk.
type uploadReader struct{ io.Reader }

func (r uploadReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		err = registry.ErrInvalid.Because("read the backup: " + err.Error())
	}
	return n, err
}

// stage writes a snapshot to the log.
func (s *Service) stage(ctx context.Context, id string, snapshot io.Reader) error {
	for offset := uint64(0); ; offset += logChunkSize {
		data, err := io.ReadAll(io.LimitReader(snapshot, logChunkSize))
		if err != nil || len(data) == 0 {
			return err
		}
		_, err = s.commit(ctx, chunkTimeout, command.RestoreChunk{ID: id, Offset: offset, Data: string(data)})
		if temporary(err) {
			return registry.ErrNoLeader.Because(fmt.Sprint("nothing was restored, try again: ", err))
		}
		if err != nil {
			return err
		}
	}
}

// commit proposes a command until Apply has decided on it, or for timeout. The error is
// registry.ErrUncertain if an attempt may still take effect.
func (s *Service) commit(ctx context.Context, timeout time.Duration, cmd command.Command) (command.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var uncertain error
	for {
		result, err := s.opts.Cluster.Propose(ctx, cmd)
		if err == nil || result.Err != nil {
			return result, err
		}
		if errors.Is(err, registry.ErrUncertain) {
			uncertain = err
		}
		if temporary(err) && clock.Sleep(ctx, retryPause) {
			continue
		}
		if uncertain != nil {
			return result, uncertain
		}
		return result, err
	}
}

// temporary reports whether a proposal may succeed when it is repeated.
func temporary(err error) bool {
	for _, e := range []error{registry.ErrUncertain, registry.ErrNoLeader, registry.ErrNotLeader, registry.ErrTimeout, registry.ErrOverloaded} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}
