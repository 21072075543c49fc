package plans

import (
	"fmt"

	"github.com/rollcall-io/rollcall/registry"
)

// HarmOfSwitch is "" for a value that costs running clients nothing, and for one that a node refuses.
func HarmOfSwitch(name, value string) string {
	switches, err := registry.DefaultSwitches().With(name, value)
	switch {
	case err != nil:
		return ""
	case !switches.PushEnabled:
		return "gRPC consumers get no new lists until pushes are on again, because they do not poll"
	case switches.ClientBeatInterval >= registry.DefaultBeatTimeout:
		return fmt.Sprintf("running HTTP providers lose their instances between two heartbeats, unless they have set a timeout "+
			"of their own. To avoid that, stay well below %d", registry.DefaultBeatTimeout)
	}
	return ""
}
