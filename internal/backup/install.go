package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// chunkSize is how many bytes of a backup one call to the leader carries.
	chunkSize = 512 << 10
	// confirmTimeout bounds the wait for a majority to install the snapshot.
	confirmTimeout = 2 * time.Minute
	confirmPause   = 100 * time.Millisecond
	discardTimeout = time.Second
)

// restoreByInstall is the restore below command.LevelRestore: the leader gets the file and hands it to
// Raft as a snapshot.
func (s *Service) restoreByInstall(ctx context.Context, from io.Reader, o RestoreOptions) (Result, error) {
	id := rand.Text()
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), discardTimeout)
		defer cancel()
		_, _ = s.ask(ctx, request{ID: id, Step: stepDiscard}) // else the next restore or start does it
	}()
	if err := s.upload(ctx, id, from); err != nil {
		return Result{}, err
	}
	result, err := s.ask(ctx, request{ID: id, Step: stepPrepare, RestoreOptions: o})
	if err != nil {
		return Result{}, err
	}
	mustKeep := o.KeepAccounts != nil && *o.KeepAccounts
	if mustKeep && !result.KeptAccounts {
		return Result{}, registry.ErrUnsupported.Because("the leader cannot keep the accounts, and nothing was restored: upgrade it first")
	}
	// Installing a large state can cost the leader its term although the restore succeeds.
	_, err = s.ask(ctx, request{ID: id, Step: stepInstall})
	if err != nil && !errors.Is(err, registry.ErrUncertain) {
		return Result{}, err
	}
	return result, s.confirm(ctx, result.Index)
}

func (s *Service) upload(ctx context.Context, id string, from io.Reader) error {
	for offset := int64(0); ; offset += chunkSize {
		chunk, err := io.ReadAll(io.LimitReader(from, chunkSize))
		if err != nil {
			return registry.ErrInvalid.Because("read the backup: " + err.Error())
		}
		_, err = s.ask(ctx, request{ID: id, Step: stepUpload, Offset: offset, Data: chunk})
		if err != nil || len(chunk) < chunkSize {
			return err
		}
	}
}

// confirm commits an entry. Its index shows which history the majority follows.
func (s *Service) confirm(ctx context.Context, index uint64) error {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	for {
		result, err := s.opts.Cluster.Propose(ctx, command.NoOp{})
		if err == nil && result.Index > index {
			return nil
		}
		if err == nil || !clock.Sleep(ctx, confirmPause) {
			return registry.ErrUncertain.Because(
				"the restore was interrupted and only some members may hold it: run it again")
		}
	}
}

// ask has the leader carry out one step.
func (s *Service) ask(ctx context.Context, q request) (Result, error) {
	a, err := gather.Leader[answer](ctx, s.opts.Cluster.QueryLeader, Topic, q)
	switch {
	case err != nil && q.Step == stepInstall:
		return Result{}, registry.ErrUncertain
	case errors.Is(err, registry.ErrInvalid):
		return Result{}, registry.ErrUnsupported.Because("the leader cannot restore backups: upgrade all members first")
	case err != nil:
		return Result{}, registry.ErrNoLeader.Because("nothing was restored, try again: " + err.Error())
	case a.Refusal != nil:
		return Result{}, a.Refusal
	case a.Failure != "":
		return Result{}, fmt.Errorf("restore on the leader: %s", a.Failure)
	}
	return a.Result, nil
}
