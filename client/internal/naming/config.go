package naming

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

var (
	// ErrAbsent: a server has said that the configuration does not exist.
	ErrAbsent = errors.New("no such configuration")
	// ErrConflict: a compare-and-swap found another content, and changed nothing.
	ErrConflict = errors.New("the configuration has changed")
	// ErrOutcomeUnknown: a write has failed in a way that leaves open whether it took effect.
	ErrOutcomeUnknown = errors.New("outcome unknown, the write may or may not take effect")
)

// ConfigName is a configuration within the client's namespace. Both parts are case-sensitive, and
// consist of letters, digits and _ - . :
type ConfigName struct {
	Group  string // at most 128 characters; DefaultGroup when empty
	DataID string // at most 256 characters
}

// String is "group/dataId", for messages.
func (n ConfigName) String() string { return cmp.Or(n.Group, DefaultGroup) + "/" + n.DataID }

// Config is one state of a configuration. A publish takes Name, Content and Type.
type Config struct {
	Name    ConfigName
	Content string // UTF-8, byte for byte as it was published
	Type    string // text, json, xml, yaml, html, properties or toml; servers take any other for text
	MD5     string // of the content, for a compare-and-swap; empty when Absent
	Absent  bool   // for watchers: it was deleted, or does not exist yet
	Cached  bool   // it comes from the disk cache, and no server has confirmed it
}

// ConfigWrite is a publish or, when Absent, a deletion.
type ConfigWrite struct {
	Config
	IfMD5 string // the condition of a publish; empty for none
}

// Op names the write in errors and metrics.
func (w *ConfigWrite) Op() string {
	if w.Absent {
		return "config_delete"
	}
	return "config_publish"
}

// Tenant is a namespace as requests about configurations spell it. Nacos 2 takes "public" for the
// default namespace in some of them only, and "" in all.
func Tenant(namespace string) string {
	if namespace == DefaultNamespace {
		return ""
	}
	return namespace
}

// NormalConfigName fills the default group in and checks the name and its namespace. The client must
// do so itself: over gRPC a bad name gets the same code as "unavailable". Errors: *InvalidError.
func NormalConfigName(namespace string, n ConfigName) (ConfigName, error) {
	n.Group = cmp.Or(n.Group, DefaultGroup)
	return n, cmp.Or(checkName("Namespace", namespace, 64, "_-"), checkName("group", n.Group, 128, "_-.:"), checkName("dataId", n.DataID, 256, "_-.:"))
}

func checkName(field, name string, limit int, marks string) error {
	illegal := func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune(marks, r))
	}
	if name == "" || len(name) > limit || strings.ContainsFunc(name, illegal) {
		return Invalid(field, name, fmt.Sprintf("must be 1 to %d characters of A-Z a-z 0-9 %s", limit, marks))
	}
	return nil
}

// CheckContent refuses what a server would refuse or store with other bytes. Its *InvalidError does
// not quote the content, which may be secret.
func CheckContent(c Config) error {
	switch {
	case strings.TrimSpace(c.Content) == "":
		return Invalid("content", "", "must not be blank")
	case !utf8.ValidString(c.Content):
		return Invalid("content", "", "must be UTF-8")
	case strings.HasPrefix(c.Name.DataID, "cipher-"):
		return Invalid("dataId", c.Name.DataID, "needs Nacos' encryption plug-in, which this client lacks")
	}
	return nil
}
