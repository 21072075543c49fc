package plans

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// HarmOfSwitch is "" for a value that costs running clients nothing, and for one that a node refuses.
// outage says that the harm goes beyond what the switch's name promises.
func HarmOfSwitch(name, value string) (harm string, outage bool) {
	switches, err := registry.DefaultSwitches().With(name, value)
	switch {
	case err != nil:
		return "", false
	case !switches.PushEnabled:
		return "gRPC consumers get no new lists until pushes are on again, because they do not poll", false
	case switches.ClientBeatInterval >= registry.DefaultBeatTimeout:
		return fmt.Sprintf("running HTTP providers lose their instances between two heartbeats, unless they have set a timeout "+
			"of their own. To avoid that, stay well below %d", registry.DefaultBeatTimeout), true
	}
	return "", false
}
