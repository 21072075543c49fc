package diagnose

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checkBackups warns only if there are configurations: clients register their instances again, but nobody
// publishes those again. compareSettings names a member that lacks the schedule of the others.
func checkBackups(nodes []apiv1.NodeDiagnostics) []finding {
	if !slices.ContainsFunc(nodes, hasConfigs) || slices.ContainsFunc(nodes, maySaveBackups) {
		return nil
	}
	return []finding{{"backups", "", warned, "the cluster has configurations, but no scheduled backup",
		"give all nodes --backup-s3-url, or --backup-dir on another disk, unless a job of yours runs rollcall backup save"}}
}

func hasConfigs(n apiv1.NodeDiagnostics) bool {
	return n.Memory != nil && n.Memory.Configs != nil && n.Memory.Configs.Contents > 0
}

// maySaveBackups is also true of a member that is too old to report its schedule.
func maySaveBackups(n apiv1.NodeDiagnostics) bool {
	settings := reported(n)
	_, known := settings["backup_dir"]
	return !known || settings["backups"] == "true"
}
