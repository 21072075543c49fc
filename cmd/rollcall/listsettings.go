package main

import (
	"errors"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

func addListSettings(f *pflag.FlagSet, o *server.Options) {
	add := func(key, meaning string, read func(yamldoc.Value) ([]string, error)) {
		f.VarPF(&namedList{key: key, read: read}, key, "", meaning+"; only in the settings file").Hidden = true
	}
	add("webhooks", "receivers of events", func(v yamldoc.Value) (names []string, err error) {
		o.Webhooks, err = webhook.ParseSettings(v)
		for _, h := range o.Webhooks.Hooks {
			names = append(names, h.Name)
		}
		return names, err
	})
	add("links", "other clusters, with the namespaces to mirror and to export", func(v yamldoc.Value) (names []string, err error) {
		parsed, err := link.ParseSettings(v)
		o.Links.Links = parsed.Links
		for _, l := range o.Links.Links {
			names = append(names, l.Name)
		}
		return names, err
	})
	f.StringVar(&o.Links.File, "links-file", o.Links.File, "YAML `file` with the links to other clusters; added namespaces and a new ttl need no restart")
}

// namedList is the structured value of a key that only the settings file has. It shows as the names of its entries.
type namedList struct {
	key   string
	read  func(yamldoc.Value) (names []string, err error)
	names []string
}

func (l *namedList) String() string { return strings.Join(l.names, ",") }
func (*namedList) Type() string     { return "list" }
func (l *namedList) Set(string) error {
	return errors.New(l.key + " are set only in the settings file")
}

func (l *namedList) SetYAML(v yamldoc.Value) (err error) {
	l.names, err = l.read(v)
	return err
}
