package plan

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Content is the formal content of a configuration, or a gray one.
type Content struct {
	Gray         apiv1.ConfigGray // zero for the formal content
	MD5, DataKey string
	// Text is known only for Nacos, and Revision only for rollcall.
	Text     string
	Revision uint64
}

// Same reports whether clients cannot tell two contents apart.
func (c Content) Same(o Content) bool {
	return c.Gray == o.Gray && c.MD5 == o.MD5 && c.DataKey == o.DataKey
}

// Config is a configuration of either side. Without contents it is absent.
type Config struct {
	Attributes apiv1.ConfigAttributes
	// Contents are keyed by the name of their gray rule, which is "" for the formal one.
	Contents map[string]Content
	// UnreadGrays names the gray contents that exist and that the source does not hand out.
	UnreadGrays []string
	// InBeta says that the source gave the beta content for a tag, because this host is among its addresses.
	InBeta bool
	// Ciphertext identifies the stored form of a content that the source hands out only decrypted.
	Ciphertext string
}

// Digest identifies the contents and attributes. It is "" for an absent configuration. Digests are stored,
// so the formula must stay.
func (c Config) Digest() string {
	if len(c.Contents) == 0 {
		return ""
	}
	a := c.Attributes
	parts := []string{fmt.Sprintf("%q", []string{a.Type, a.AppName, a.Description, a.Tags, a.Use, a.Effect, a.Schema})}
	for _, content := range c.Contents {
		parts = append(parts, fmt.Sprintf("%q", []string{content.Gray.Name, content.Gray.Rule, content.MD5, content.DataKey}))
	}
	slices.Sort(parts[1:])
	return ShortHash(fmt.Sprint(parts))
}

// ShortHash returns 16 hexadecimal digits.
func ShortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:8])
}

// DifferingFields names the parts in which two configurations differ. It is empty if one is absent.
func DifferingFields(a, b Config) (fields []string) {
	if len(a.Contents) == 0 || len(b.Contents) == 0 {
		return nil
	}
	x, y := a.Attributes, b.Attributes
	differs := map[string]bool{
		"content": a.Contents[""].MD5 != b.Contents[""].MD5, "encryptedDataKey": a.Contents[""].DataKey != b.Contents[""].DataKey,
		"type": x.Type != y.Type, "appName": x.AppName != y.AppName, "description": x.Description != y.Description,
		"tags": x.Tags != y.Tags, "use": x.Use != y.Use, "effect": x.Effect != y.Effect, "schema": x.Schema != y.Schema,
	}
	for _, contents := range []map[string]Content{a.Contents, b.Contents} {
		for name := range contents {
			differs["gray "+name] = name != "" && !a.Contents[name].Same(b.Contents[name])
		}
	}
	for field, different := range differs {
		if different {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	return fields
}

// ConfigState says how a configuration in rollcall relates to that in Nacos.
type ConfigState string

// The states.
const (
	ConfigEqual ConfigState = "equal"
	// ConfigMissing has never been copied.
	ConfigMissing ConfigState = "missing"
	// ConfigOutdated was changed, and ConfigDeleted deleted, only in Nacos since it was copied.
	ConfigOutdated ConfigState = "outdated"
	ConfigDeleted  ConfigState = "deleted"
	// ConfigEdited was changed or deleted only in rollcall since it was copied.
	ConfigEdited ConfigState = "edited"
	// ConfigConflict was changed on both sides.
	ConfigConflict ConfigState = "conflict"
	// ConfigUnshared tells of Dubbo providers that consumers on Nacos cannot find.
	ConfigUnshared ConfigState = "unshared"
	// ConfigFailed cannot be read from Nacos or stored in rollcall.
	ConfigFailed ConfigState = "failed"
)

// StateOf is a three-way comparison of digests. base is the digest that both sides last had, "" for none.
func StateOf(base, nacos, rollcall string) ConfigState {
	switch {
	case nacos == rollcall:
		return ConfigEqual
	case nacos == base:
		return ConfigEdited
	case rollcall != base:
		return ConfigConflict
	case rollcall == "":
		return ConfigMissing
	case nacos == "":
		return ConfigDeleted
	}
	return ConfigOutdated
}

// CompareConfigs orders keys by namespace, group and dataId.
func CompareConfigs(a, b apiv1.ConfigKey) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.DataID, b.DataID))
}
