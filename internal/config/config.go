// Package config is the domain of configurations: texts under a key, with attributes, gray contents
// and a history. It holds every rule about them, and the protocols only translate. It is pure, like
// registry. Whatever Store.Plan, Store.Excess, Store.Purges and Store.Expired depend on is a rule of Apply, limits
// and weights included, so changing it needs a new feature level.
package config

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Key names a configuration. Names are case-sensitive.
type Key struct{ Namespace, Group, DataID string }

// NewKey is the key that a client means: the empty namespace is registry.DefaultNamespace.
func NewKey(namespace, group, dataID string) Key {
	return Key{cmp.Or(namespace, registry.DefaultNamespace), group, dataID}
}

// Compare orders keys by namespace, group and dataId.
func (k Key) Compare(o Key) int {
	if c := strings.Compare(k.Namespace, o.Namespace); c != 0 {
		return c
	}
	if c := strings.Compare(k.Group, o.Group); c != 0 {
		return c
	}
	return strings.Compare(k.DataID, o.DataID)
}

// Clone shares no memory with k, which may be part of a large request.
func (k Key) Clone() Key {
	return Key{strings.Clone(k.Namespace), strings.Clone(k.Group), strings.Clone(k.DataID)}
}

func (k Key) String() string { return k.Namespace + "/" + k.Group + "/" + k.DataID }

// Value is what a publish stores.
type Value struct {
	Content string
	// EncryptedDataKey belongs to the client's encryption plug-in and is never interpreted.
	EncryptedDataKey string
	Attributes
}

// Version is what one write did to the formal content of a key, or to one gray content. It is immutable.
type Version struct {
	// Revision is unique among all keys and grows with every write.
	Revision uint64
	// Number counts the versions of one key, from 1.
	Number uint64
	// Replaces is the revision that this version replaced or deleted, 0 if it created the content.
	Replaces uint64
	// UnchangedSince is the key's LastChange if this version changed nothing, and otherwise 0. It is always 0 below
	// command.LevelRepeats. The history cannot tell this, since it may have lost a change that was changed back.
	UnchangedSince uint64
	// ID and Created are the revision and time of the version that created the content.
	ID      uint64
	Created int64
	// Time is in milliseconds since 1970.
	Time   int64
	Author registry.Origin
	Reason string
	Cause  Cause
	Gray   Gray
	// Value is zero in a deletion.
	Value
	// MD5 is MD5(Content).
	MD5 string
}

// Deleted reports whether the version is a deletion.
func (v *Version) Deleted() bool { return v.Content == "" }

// Size is the number of bytes that the version stores.
func (v *Version) Size() int { return v.Value.size() + len(v.Gray.Name) + len(v.Gray.Rule) }

func (v *Value) size() int { return len(v.Content) + len(v.EncryptedDataKey) + v.Attributes.size() }

// MD5 is the checksum that clients compare: 32 lower-case digits, or "" for no content.
func MD5(content string) string {
	if content == "" {
		return ""
	}
	hash, piece := md5.New(), make([]byte, min(len(content), 16<<10))
	for content != "" {
		n := copy(piece, content)
		hash.Write(piece[:n])
		content = content[n:]
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// Config is all that is stored under one key. It is immutable. Its methods take nil for a key that
// holds nothing.
type Config struct {
	Key Key
	// Formal is the content for clients that no gray content matches, nil if there is none.
	Formal *Version
	// Grays are the gray contents in the order in which they are tried.
	Grays []*Version
	// Versions are the present contents and what the history needs, the oldest first.
	Versions []*Version

	weight         Weight
	unshared       int64
	hasSpareEquals bool
}

// Assemble makes a Config of its versions, which ascend by revision. It is nil without any.
func Assemble(k Key, versions []*Version) *Config {
	if len(versions) == 0 {
		return nil
	}
	c := &Config{Key: k, Versions: versions}
	var seen []string
	for _, v := range slices.Backward(versions) {
		if slices.Contains(seen, v.Gray.Name) {
			continue
		}
		switch seen = append(seen, v.Gray.Name); {
		case v.Deleted():
		case v.Gray.Name == "":
			c.Formal = v
		default:
			c.Grays = append(c.Grays, v)
		}
	}
	slices.SortFunc(c.Grays, func(a, b *Version) int { return a.Gray.compare(b.Gray) })
	c.weigh()
	return c
}

// Live reports whether the key has a formal or a gray content. Otherwise only its history is left.
func (c *Config) Live() bool { return c != nil && (c.Formal != nil || len(c.Grays) > 0) }

// Content is the gray content of a name, or for "" the formal one. It is nil if there is none.
func (c *Config) Content(grayName string) *Version {
	if c == nil {
		return nil
	}
	if grayName == "" {
		return c.Formal
	}
	for _, v := range c.Grays {
		if v.Gray.Name == grayName {
			return v
		}
	}
	return nil
}

// For is the content that a client gets, nil if there is none. Reads and listeners both use it, so
// the checksum that is compared is always that of the content that is served.
func (c *Config) For(client *Client) *Version {
	if c == nil {
		return nil
	}
	for _, v := range c.Grays {
		if v.Gray.Matches(client) {
			return v
		}
	}
	return c.Formal
}

// Type is the type of the formal content, which also stands for the gray ones.
func (c *Config) Type() string {
	if formal := c.Content(""); formal != nil {
		return formal.Type
	}
	return TypeText
}

// Size is the number of bytes that all versions store.
func (c *Config) Size() (bytes int) {
	if c == nil {
		return 0
	}
	for _, v := range c.Versions {
		bytes += v.Size()
	}
	return bytes
}

func (c *Config) newest() *Version { return c.Versions[len(c.Versions)-1] }
