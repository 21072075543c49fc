package outline

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func TestCompare_BackupFromBeforeFallbacksRemovesNone(t *testing.T) {
	rule, _ := fallback.Parse(fallback.Scope{Namespace: "lab"}, []string{"dev"})
	live, backup := Outline{fallbacks: map[fallback.Scope]*fallback.Rule{rule.Scope: rule}}, Outline{}
	backup.globals.Level = command.LevelFallbacks - 1
	if c := Compare(&live, &backup, Restore{}); !c.None() {
		t.Errorf("%+v", c)
	}
}
