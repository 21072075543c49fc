package account

// AuthMode says who needs a login. A higher mode is stricter. The numbers are stored.
type AuthMode uint8

// The modes. A node's setting is AuthUnset, AuthOff or AuthOn, and a cluster's stored decision can be any.
const (
	// AuthUnset is a node without the setting, or a cluster that has not decided yet.
	AuthUnset AuthMode = iota
	// AuthOff is --auth=false: only administration from another machine needs a login.
	AuthOff
	// AuthRemote is the default: callers on other machines need a login.
	AuthRemote
	// AuthOn is --auth: every caller needs a login.
	AuthOn
)

// String is the mode's name in the API, and empty for AuthUnset.
func (m AuthMode) String() string { return [...]string{"", "off", "remote", "on"}[m] }
