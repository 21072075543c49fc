// Package configzip reads and writes the zip files in which Nacos exports configurations. A zip has one
// entry GROUP/DATAID for each, with the exact content, and one entry of metadata. It has no namespace, no
// gray contents, no history and no encryptedDataKey. The package is pure: it works on memory.
package configzip

import (
	"errors"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Format is the kind of metadata.
type Format uint8

// The formats.
const (
	// V2 has `.metadata.yml`, with types, descriptions and application names.
	V2 Format = iota
	// V1 has application names in `.meta.yml`, or no metadata.
	V1
)

// MetadataFile is the name of the metadata in V2, OlderMetadataFile that in V1.
const MetadataFile, OlderMetadataFile = ".metadata.yml", ".meta.yml"

const metadataV2, metadataV1 = MetadataFile, OlderMetadataFile

// The limits of one export or import, in configurations and bytes.
const (
	MaxItems    = 10_000
	MaxContents = 64 << 20
	MaxPacked   = 32 << 20
	// MaxUnpacked allows for the metadata beside the contents, so that every export can be imported.
	MaxUnpacked = MaxContents + MaxItems<<11
)

// Errors wrap one of these. They name entries, never their content.
var (
	ErrNotZip    = errors.New("not a zip file")
	ErrDamaged   = errors.New("damaged zip file")
	ErrMetadata  = errors.New("invalid metadata")
	ErrTooLarge  = errors.New("zip file too large")
	ErrDuplicate = errors.New("two configurations have the same name")
)

// Item is one configuration. Read checks its names and its content only with Limits.SkipBad.
type Item struct {
	Group, DataID, Content string
	Type, AppName, Desc    string
	// Omitted are those of the three attributes that the zip says nothing about. Write ignores it.
	Omitted config.Fields
	// Tags are in the format since Nacos 3. Older releases pass over them.
	Tags string
}

// ItemOf is the item of a configuration that has a formal content.
func ItemOf(c *config.Config) Item {
	v := c.Formal
	return Item{Group: c.Key.Group, DataID: c.Key.DataID, Content: v.Content, Type: v.Type, AppName: v.AppName, Desc: v.Desc, Tags: v.Tags}
}

// Name is GROUP/DATAID.
func (i *Item) Name() string { return i.Group + "/" + i.DataID }

// Op stores the item in a namespace. An existing configuration keeps every attribute that the zip does not
// have. present is its formal content, or nil: if that is the same text it keeps its encryptedDataKey too,
// without which it could not be decrypted.
func (i *Item) Op(namespace string, present *config.Version) config.Op {
	op := config.Op{
		Action: config.Put, Key: config.NewKey(namespace, i.Group, i.DataID),
		Value: config.Value{Content: i.Content, Attributes: config.Attributes{Type: i.Type, AppName: i.AppName, Desc: i.Desc, Tags: i.Tags}},
		Keep:  i.Omitted | config.FieldUse | config.FieldEffect | config.FieldSchema,
	}
	if i.Tags == "" {
		op.Keep |= config.FieldTags
	}
	if present != nil && present.Content == i.Content {
		op.EncryptedDataKey = present.EncryptedDataKey
	}
	return op
}

func (i *Item) check() (why Ignored, bad bool) {
	op := i.Op("", nil)
	return Check(i.Name(), &op)
}

// followName gives the item the type of its file extension. Without one an existing type is kept.
func (i *Item) followName() {
	if i.Type = config.TypeOfName(i.DataID); i.Type == "" {
		i.Omitted |= config.FieldType
	}
}

// escapeName keeps the valid names `.` and `..` from leaving the folder into which a zip is unpacked.
// No valid name has a percent sign.
func escapeName(name string) string {
	if name == "." || name == ".." {
		return strings.Repeat("%2E", len(name))
	}
	return name
}

func unescapeName(name string) string {
	if name == "%2E" || name == "%2E%2E" {
		return strings.Repeat(".", len(name)/3)
	}
	return name
}

// appKey is the key of an item's line in the metadata of V1.
func appKey(group, dataID string) string {
	if dot := strings.LastIndexByte(dataID, '.'); dot >= 0 {
		dataID = dataID[:dot] + "~" + dataID[dot+1:]
	}
	return group + "." + dataID + ".app"
}
