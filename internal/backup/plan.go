package backup

import (
	"context"
	"fmt"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

type (
	// Result describes a restore.
	Result = apiv1.RestoreResult
	// RestoreOptions say what a restore may replace.
	RestoreOptions = apiv1.RestoreOptions
)

var errTooLarge = registry.ErrInvalid.Because(fmt.Sprintf("the backup is larger than %d bytes", int64(archive.MaxSize)))

// plan compares a backup with the present state, and describes the restore. loaded is the memory of the backup's state.
func (o Options) plan(ctx context.Context, file *archive.File, loaded int64, want RestoreOptions) (Result, error) {
	if err := o.catchUp(ctx); err != nil {
		return Result{}, err
	}
	plan, err := file.Plan(o.State.Capture(), want)
	if err != nil {
		return Result{}, err
	}
	if err := archive.CheckOrigin(file.Manifest.BackupContents, plan.Replaces); err != nil && !want.AllowForeign {
		return Result{}, err
	}
	result := Result{
		Restored: file.Manifest, Replaced: plan.Replaces, KeptAccounts: plan.KeepsAccounts, Revived: plan.Revived(o.Now()),
		KeptLive: !want.Exact,
	}
	if !want.IgnoreMemory {
		result.MemoryUnknown, err = o.checkMemory(ctx, file.Manifest.StateBytes, loaded)
	}
	return result, err
}

func logSwitch(log hclog.Logger, r Result) {
	log.Warn("restore: switching", "taken", r.Restored.Created, "of_cluster", r.Restored.ClusterID,
		"instances", r.Restored.Instances, "replaced_instances", r.Replaced.Instances, "keeps_accounts", r.KeptAccounts,
		"keeps_live_instances", r.KeptLive, "dropped_drafts", r.DroppedDrafts)
}
