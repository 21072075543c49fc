package traffic

import (
	"cmp"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// noteCopies warns of the instances whose drain does not reach Nacos' consumers.
func noteCopies(s *cli.Session, instances ...apiv1.Instance) {
	for _, in := range instances {
		registered := cmp.Or(in.Registered, &in.Values)
		if in.Ephemeral && registered.Enabled && registered.Metadata[registry.KeyMirror] != "" {
			s.Note("Warning: %s%s.", inspect.InstanceName(in.InstanceKey), apiv1.BridgedCopy)
		}
	}
}

// notePlannedCopies does the same from a plan.
func notePlannedCopies(s *cli.Session, plan apiv1.DrainPlan) {
	for _, note := range plan.Incomplete {
		if strings.HasSuffix(note, apiv1.BridgedCopy) {
			s.Note("Warning: %s.", note)
		}
	}
}
