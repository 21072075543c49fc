package form

import (
	"cmp"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// switchAliases map Nacos' other names of a switch to the name in the log, which every release
// of rollcall can apply.
var switchAliases = map[string]string{
	"checkTimes": "healthCheckTimes", "healthCheckEnabled": "check", "pushCacheMillis": "defaultPushCacheMillis",
}

// SwitchCommand is the command that sets an entry of sw. An entry that there is not and a
// value out of range are refused by name.
func SwitchCommand(sw registry.Switches, entry, value string) (command.SwitchSet, error) {
	entry = cmp.Or(switchAliases[entry], entry)
	_, err := sw.With(entry, value)
	return command.SwitchSet{Entry: entry, Value: value}, err
}

// SetSwitch commits a switch for the Nacos routes. It also accepts, without storing them, the
// settings that ask for what rollcall does anyway.
func SetSwitch(r *request.Context, w request.Proposer, sw registry.Switches, entry, value string) error {
	switch entry {
	case "overriddenServerStatus": // "null" removes the override
		if value != "UP" && value != "null" && value != "" {
			return registry.Invalid(entry, value, "must be UP or null: the status of a node cannot be overridden")
		}
		return nil
	case "autoChangeHealthCheckEnabled": // has no effect in Nacos either
		if _, err := strconv.ParseBool(value); err != nil {
			return registry.Invalid(entry, value, "must be true or false")
		}
		return nil
	}
	c, err := SwitchCommand(sw, entry, value)
	if err == nil {
		_, err = w.Propose(r.Context(), c)
	}
	return err
}
