package backup

import (
	"context"
	"fmt"
	"io"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

type (
	// Result describes a restore.
	Result = apiv1.RestoreResult
	// RestoreOptions say what a restore may replace.
	RestoreOptions = apiv1.RestoreOptions
)

var errTooLarge = registry.ErrInvalid.Because(fmt.Sprintf("the backup is larger than %d bytes", int64(archive.MaxSize)))

// RestoreWith replaces the state of the cluster by the backup in from, apart from what running clients
// have registered; see RestoreOptions.Exact. It blocks until a majority and this node hold it.
//
// After registry.ErrUncertain the restore may or may not take effect; below command.LevelRestore it
// must then be repeated. Any other error changed nothing: registry.ErrInvalid refuses the file,
// ErrUnsupported its feature level, ErrGuardFailed means that another restore took its place or that
// a member lacks the memory, and ErrOverloaded and ErrNoLeader say to try again.
func (s *Service) RestoreWith(ctx context.Context, from io.Reader, o RestoreOptions) (Result, error) {
	if err := s.opts.catchUp(ctx); err != nil {
		return Result{}, err
	}
	if s.opts.level() < command.LevelRestore {
		return s.restoreByInstall(ctx, from, o)
	}
	return s.restoreThroughLog(ctx, from, o)
}

func (o Options) level() uint32 { return o.State.Capture().Header.Level }

// plan compares a backup with the present state, and describes the restore.
func (o Options) plan(ctx context.Context, file *archive.File, want RestoreOptions) (*archive.Plan, Result, error) {
	if err := o.catchUp(ctx); err != nil {
		return nil, Result{}, err
	}
	plan, err := file.Plan(o.State.Capture(), o.Now(), want)
	if err != nil {
		return nil, Result{}, err
	}
	if err := archive.CheckOrigin(file.Manifest.BackupContents, plan.Replaces); err != nil && !want.AllowForeign {
		return nil, Result{}, err
	}
	result := Result{
		Restored: file.Manifest, Replaced: plan.Replaces, KeptAccounts: plan.KeepsAccounts, Revived: plan.Revived(o.Now()),
		KeptLive: !want.Exact && plan.Replaces.Level >= command.LevelLiveClients,
	}
	if !want.IgnoreMemory {
		result.MemoryUnknown, err = o.checkMemory(ctx, file)
	}
	return plan, result, err
}

func logReplacement(log hclog.Logger, message string, r Result) {
	log.Warn(message, "taken", r.Restored.Created, "of_cluster", r.Restored.ClusterID,
		"instances", r.Restored.Instances, "replaced_instances", r.Replaced.Instances, "keeps_accounts", r.KeptAccounts,
		"keeps_live_instances", r.KeptLive, "dropped_drafts", r.DroppedDrafts)
}
