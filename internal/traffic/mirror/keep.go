package mirror

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// MaxKeep bounds a Keep from the time of its entry.
const MaxKeep = 7 * 24 * time.Hour

// KeepRange says in words what MayKeepFor accepts.
const KeepRange = "must be from 1m to 7d, or 0 to stop keeping the mirror"

// MayKeepFor reports whether an operator may ask for a time. One under a minute is a slip of the unit. Apply does not use it.
func MayKeepFor(d time.Duration) bool { return d == 0 || d >= time.Minute && d <= MaxKeep }

// Keep is an operator's word that a mirror is not emptied for its age, both as a command and as a record. It is no part of
// the Mirror, because the leader replaces that as a whole.
type Keep struct {
	Namespace string
	// Until is in milliseconds since 1970. A command with 0 removes the record.
	Until int64
}

// Checked returns a copy that shares no memory with a log entry. The error is an ErrInvalid.
func (k Keep) Checked() (Keep, error) {
	err := ownTexts(1, &k.Namespace)
	return k, err
}

// Compare orders keeps by their namespace.
func (k Keep) Compare(o Keep) int { return strings.Compare(k.Namespace, o.Namespace) }

// CommandKind is command.KindKeep.
func (Keep) CommandKind() command.Kind { return command.KindKeep }

// Keeps are sorted and immutable.
type Keeps []Keep

// Until is that of a mirror's record, which may have passed, or 0.
func (ks Keeps) Until(namespace string) int64 {
	i, found := slices.BinarySearchFunc(ks, Keep{Namespace: namespace}, Keep.Compare)
	if !found {
		return 0
	}
	return ks[i].Until
}

// Within leaves out those whose mirror has been emptied or dropped, so that none passes to another source.
func (ks Keeps) Within(ms Mirrors) Keeps {
	return slices.DeleteFunc(slices.Clone(ks), func(k Keep) bool {
		m, _ := ms.Get(k.Namespace)
		return m.Cluster == ""
	})
}
