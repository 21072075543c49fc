package backups

import (
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
)

func warnOfSwitches(s *cli.Session, changes outline.Changes) {
	for _, saved := range changes.Switches {
		if harm, _ := plans.HarmOfSwitch(saved.Key, saved.Value); harm != "" {
			s.Note("Warning: the backup sets the switch %s to %s: %s.", saved.Key, saved.Value, harm)
		}
	}
}
