package outline

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/registry/command"
)

// FallbackChange is a fallback that a restore would set, change or remove. From or To is empty where there is none.
type FallbackChange struct {
	Scope    fallback.Scope
	From, To []string
}

// Fallbacks has the sources of each, by NAMESPACE or NAMESPACE/GROUP.
func (o *Outline) Fallbacks() map[string][]string {
	all := map[string][]string{}
	for scope, r := range o.fallbacks {
		all[scope.String()] = r.Names()
	}
	return all
}

func (c *comparison) fallbacks() {
	if c.backup.globals.Level < command.LevelFallbacks {
		return
	}
	for _, scope := range keysOf(c.live.fallbacks, c.backup.fallbacks) {
		if from, to := c.live.fallbacks[scope].Names(), c.backup.fallbacks[scope].Names(); !slices.Equal(from, to) {
			c.Fallbacks = append(c.Fallbacks, FallbackChange{scope, from, to})
		}
	}
}
