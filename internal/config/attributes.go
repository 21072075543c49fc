package config

import (
	"slices"
	"strings"
)

// TypeText is the type of a configuration that names none.
const TypeText = "text"

var types = []string{TypeText, "json", "xml", "yaml", "html", "properties", "toml"}

// TypeOf is the type that a client's word stands for. As in Nacos an unknown one is TypeText.
func TypeOf(word string) string {
	if i := slices.Index(types, word); i >= 0 {
		return types[i]
	}
	return TypeText
}

// Attributes describe a configuration. Only Type reaches the clients that read it.
type Attributes struct {
	Type, AppName, Desc, Use, Effect, Schema string
	// Tags are labels for searches, separated by commas.
	Tags string
}

// Fields is a set of attributes.
type Fields uint8

// The attributes, in the order of Attributes.Each. The numbers are stored in the log.
const (
	FieldType Fields = 1 << iota
	FieldAppName
	FieldDesc
	FieldUse
	FieldEffect
	FieldSchema
	FieldTags

	AllFields = FieldTags<<1 - 1
)

// Each points to every attribute.
func (a *Attributes) Each() [7]*string {
	return [...]*string{&a.Type, &a.AppName, &a.Desc, &a.Use, &a.Effect, &a.Schema, &a.Tags}
}

func (a *Attributes) size() (bytes int) {
	for _, text := range a.Each() {
		bytes += len(*text)
	}
	return bytes
}

// over is a copy of a in which the attributes in keep have their values from before.
func (a Attributes) over(before *Version, keep Fields) Attributes {
	for i, text := range a.Each() {
		if before != nil && keep&(1<<i) != 0 {
			*text = *before.Each()[i]
		} else {
			*text = strings.Clone(*text)
		}
	}
	a.Type = TypeOf(a.Type)
	return a
}
