package server

import (
	"context"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/backup"
	"github.com/rollcall-io/rollcall/internal/backup/schedule"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// newBackups builds what takes and restores backups, and the leader's schedule of them.
func (n *Node) newBackups(metrics prometheus.Registerer) (err error) {
	log := n.log.Named("backup")
	n.backups = backup.New(backup.Options{
		State: backupState{n.state}, Cluster: n.raft, Memory: restoreMemory{n}, Dir: filepath.Join(n.opts.DataDir, "restore.tmp"),
		Version: n.opts.Version, Now: n.raft.Now, Log: log,
	})
	n.schedule, err = schedule.New(schedule.Options{
		Settings: n.opts.Backup, Take: n.backups.Take, ClusterID: n.state.ClusterID, Log: log, Metrics: metrics,
		Recipients: n.opts.BackupRecipients,
	})
	return err
}

// restoreMemory is backup.Memory.
type restoreMemory struct{ n *Node }

func (m restoreMemory) StateBytes() int64 { return m.n.state.Meter().Summary().Bytes }

func (m restoreMemory) Rooms(ctx context.Context) map[string]int64 {
	return m.n.budgets.Rooms(ctx, memlimit.Detect().StateRoom())
}

// backupState also tells a restore which fallbacks serve.
type backupState struct{ *fsm.FSM }

func (s backupState) Fallbacks() fallback.Rules { return s.Inspector().Fallbacks() }
