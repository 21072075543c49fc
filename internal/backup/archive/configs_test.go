package archive

import (
	"errors"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestManifest_CountsConfigurationsThatWereNotDeleted(t *testing.T) {
	if got := backupOf(released()[command.LevelConfigs-1]).Manifest.Configs; got != 1 {
		t.Errorf("%d configurations, want 1", got)
	}
}

func TestCheckOrigin_GuardsConfigurationsThatTheBackupWouldReplace(t *testing.T) {
	live := Contents{ClusterID: "live", Configs: 1}
	err := CheckOrigin(Contents{ClusterID: "other", Level: command.LevelConfigs}, live)
	if !errors.Is(err, registry.ErrInvalid) || !strings.Contains(err.Error(), "has configurations") {
		t.Errorf("a foreign backup: %v", err)
	}
	if err := CheckOrigin(Contents{ClusterID: "other", Level: command.LevelConfigs - 1}, live); err != nil {
		t.Errorf("a backup that leaves the configurations alone: %v", err)
	}
}
