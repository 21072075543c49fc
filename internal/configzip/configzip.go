// Package configzip reads and writes the zip files in which Nacos exports configurations. A zip has one
// entry GROUP/DATAID for each, with the exact content, and one entry of metadata. It has no namespace, no
// search tags, no history and no encryptedDataKey. The package is pure: it works on memory.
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

const metadataV2, metadataV1 = ".metadata.yml", ".meta.yml"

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
	ErrNotUTF8   = errors.New("the text is not UTF-8")
	ErrDuplicate = errors.New("two configurations have the same name")
)

// Item is one configuration. Read does not check its names or its content; config.Op.Validate does.
type Item struct {
	Group, DataID, Content string
	Type, AppName, Desc    string
	// Omitted are those of the three attributes that the zip says nothing about. Write ignores it.
	Omitted config.Fields
}

// ItemOf is the item of a configuration that has a formal content.
func ItemOf(c *config.Config) Item {
	v := c.Formal
	return Item{Group: c.Key.Group, DataID: c.Key.DataID, Content: v.Content, Type: v.Type, AppName: v.AppName, Desc: v.Desc}
}

// Name is GROUP/DATAID.
func (i *Item) Name() string { return i.Group + "/" + i.DataID }

// Op stores the item in a namespace. An existing configuration keeps every attribute that the zip does not
// have. present is its formal content, or nil: if that is the same text it keeps its encryptedDataKey too,
// without which it could not be decrypted.
func (i *Item) Op(namespace string, present *config.Version) config.Op {
	op := config.Op{
		Action: config.Put, Key: config.NewKey(namespace, i.Group, i.DataID),
		Value: config.Value{Content: i.Content, Attributes: config.Attributes{Type: i.Type, AppName: i.AppName, Desc: i.Desc}},
		Keep:  i.Omitted | config.FieldTags | config.FieldUse | config.FieldEffect | config.FieldSchema,
	}
	if present != nil && present.Content == i.Content {
		op.EncryptedDataKey = present.EncryptedDataKey
	}
	return op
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
