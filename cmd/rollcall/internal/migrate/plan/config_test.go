package plan

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestStateOf(t *testing.T) {
	for digests, want := range map[[3]string]ConfigState{
		{"", "a", "a"}: ConfigEqual, {"a", "b", "b"}: ConfigEqual, {"a", "", ""}: ConfigEqual,
		{"", "a", ""}: ConfigMissing, {"a", "b", "a"}: ConfigOutdated, {"a", "", "a"}: ConfigDeleted,
		{"a", "a", "b"}: ConfigEdited, {"a", "a", ""}: ConfigEdited,
		{"", "a", "b"}: ConfigConflict, {"a", "b", "c"}: ConfigConflict, {"a", "", "b"}: ConfigConflict, {"a", "b", ""}: ConfigConflict,
	} {
		if got := StateOf(digests[0], digests[1], digests[2]); got != want {
			t.Errorf("base, Nacos and rollcall %q: %s, want %s", digests, got, want)
		}
	}
}

func TestConfig_EveryPartCounts(t *testing.T) {
	plain := func() Config { return Config{Contents: map[string]Content{"": {MD5: "1"}}} }
	for field, edit := range map[string]func(*Config){
		"content":          func(c *Config) { c.Contents[""] = Content{MD5: "2"} },
		"encryptedDataKey": func(c *Config) { c.Contents[""] = Content{MD5: "1", DataKey: "k"} },
		"gray beta":        func(c *Config) { c.Contents["beta"] = Content{Gray: apiv1.ConfigGray{Name: "beta"}, MD5: "1"} },
		"type":             func(c *Config) { c.Attributes.Type = "x" },
		"appName":          func(c *Config) { c.Attributes.AppName = "x" },
		"description":      func(c *Config) { c.Attributes.Description = "x" },
		"tags":             func(c *Config) { c.Attributes.Tags = "x" },
		"use":              func(c *Config) { c.Attributes.Use = "x" },
		"effect":           func(c *Config) { c.Attributes.Effect = "x" },
		"schema":           func(c *Config) { c.Attributes.Schema = "x" },
	} {
		edited := plain()
		edit(&edited)
		if got := DifferingFields(plain(), edited); !slices.Equal(got, []string{field}) || edited.Digest() == plain().Digest() {
			t.Errorf("%s: fields %q, digest %s", field, got, edited.Digest())
		}
	}
}
