package command

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Evolving is a command of another package to which a later feature level has added fields.
type Evolving interface {
	Command
	// Extended reports whether the command uses such a field.
	Extended() bool
	// Level and AtLevel answer for the functions LevelOf and AtLevel.
	Level() uint32
	AtLevel(level uint32) Command
}

// Version is the version of c's body in the log: 1, or more when it uses a field that a later level added.
func Version(c Command) uint64 {
	newer := false
	switch c := c.(type) {
	case Envelope:
		newer = c.Note.Reason != ""
	case Register:
		if c.OverGRPC {
			return 3
		}
		newer = c.Named != 0 || hasID(c.Spec)
	case Update:
		newer = c.Named != 0 || hasID(c.Spec)
	case Patch:
		if c.Lasting {
			return 3
		}
		newer = c.Named != 0
	case MetadataBatch:
		newer = c.Lasting
	case OverrideSet:
		if c.KeepsEnabled || c.KeepsValues {
			return 3
		}
		newer = c.Override.Drain != nil
	case Deregister:
		if c.Call != (Call{}) {
			return 3
		}
		newer = c.ByClient || c.ClientIP != ""
	case ServiceCreate:
		newer = c.Ephemeral
	case TokenCreate:
		newer = c.Token.ConfigAction != ""
	case RestoreSwitch:
		newer = c.KeepLive
	case NamespaceDelete:
		newer = c.Confirmed || c.Cautious
	case QuotaSet:
		newer = c.Quota.ConfigBytes != 0
	case Evolving:
		if c.CommandKind() == KindConfigWrite && c.Level() >= LevelDraftDecisions {
			return 4
		}
		if c.CommandKind() == KindConfigWrite && c.Level() >= LevelDrafts {
			return 3
		}
		newer = c.Extended()
	case PublishBatch:
		newer = slices.ContainsFunc(c.Publishes, hasCall)
	case SessionPublish:
		if hasCall(c) {
			return 3
		}
		newer = c.Sequence != 0 || c.Deadline != 0 || c.Batch || len(c.Withdrawn) > 0 || slices.ContainsFunc(c.Specs, hasID)
	}
	if newer {
		return 2
	}
	return 1
}

// LevelOf is the feature level that a command needs: that of its kind, or of a field that AtLevel
// cannot leave out.
func LevelOf(c Command) uint32 {
	if level := Open(c).Note.Level(); level != 0 {
		return level
	}
	if Open(c).ComparesTag() {
		return LevelTags
	}
	if c, is := c.(TokenCreate); is && c.Token.ConfigAction != "" {
		return LevelConfigs
	}
	if c, is := c.(RestoreSwitch); is && c.KeepLive {
		return LevelLiveClients
	}
	if c, is := c.(QuotaSet); is && c.Quota.ConfigBytes != 0 {
		return LevelHistory
	}
	if grantsDrafts(c) {
		return LevelDrafts
	}
	if c, is := c.(Evolving); is {
		return c.Level()
	}
	if lasting(Open(c).Command) {
		return LevelLastingEdits
	}
	return c.CommandKind().Level()
}

func grantsDrafts(c Command) bool {
	var action string
	switch c := c.(type) {
	case PermissionAdd:
		action = c.Permission.Action
	case PermissionAhead:
		action = c.Permission.Action
	}
	return action == "rd" || action == "rda"
}

func lasting(c Command) bool {
	switch c := c.(type) {
	case Patch:
		return c.Lasting
	case MetadataBatch:
		return c.Lasting
	}
	return false
}

func hasID(s registry.Spec) bool { return s.InstanceID != "" }

// AtLevel is c without the fields that a cluster at the feature level does not have. Callers
// always build the newest form of a command; below its level it acts as its older form does.
func AtLevel(c Command, level uint32) Command {
	if c, is := c.(Evolving); is {
		return c.AtLevel(level)
	}
	if level >= LevelNamespaceAccess {
		return c
	}
	if e, is := c.(Envelope); is {
		e.Command = AtLevel(e.Command, level)
		return e
	}
	if c, is := c.(NamespaceDelete); is {
		return NamespaceDelete{ID: c.ID}
	}
	if level >= LevelCalls || Version(c) == 1 {
		return c
	}
	c = beforeCalls(c)
	if level >= LevelLastingEdits {
		return c
	}
	if c = beforeLastingEdits(c); level < LevelClaims {
		return beforeClaims(c)
	}
	return c
}

func beforeLastingEdits(c Command) Command {
	switch c := c.(type) {
	case Register:
		c.OverGRPC = false
		return c
	case OverrideSet:
		c.Override.Drain = nil
		return c
	}
	return c
}

func beforeClaims(c Command) Command {
	switch c := c.(type) {
	case Register:
		c.Named, c.Spec.InstanceID = 0, ""
		return c
	case Update:
		c.Named, c.Spec.InstanceID = 0, ""
		return c
	case Patch:
		c.Named = 0
		return c
	case Deregister:
		return Deregister{Key: c.Key, Kind: c.Kind}
	case ServiceCreate:
		return ServiceCreate{Key: c.Key, Spec: c.Spec}
	case SessionPublish:
		specs := slices.Clone(c.Specs)
		for i := range specs {
			specs[i].InstanceID = ""
		}
		return SessionPublish{Session: c.Session, Service: c.Service, Specs: specs}
	}
	return c
}
