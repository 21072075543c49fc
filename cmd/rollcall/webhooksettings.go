package main

import (
	"errors"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

func addWebhookSetting(f *pflag.FlagSet, o *server.Options) {
	f.VarPF(webhookList{&o.Webhooks}, "webhooks", "", "receivers of events; only in the settings file").Hidden = true
}

// webhookList is the structured value of the key webhooks.
type webhookList struct{ settings *webhook.Settings }

func (l webhookList) String() string {
	var names []string
	for _, h := range l.settings.Hooks {
		names = append(names, h.Name)
	}
	return strings.Join(names, ",")
}

func (webhookList) Type() string     { return "list" }
func (webhookList) Set(string) error { return errors.New("webhooks are set only in the settings file") }

func (l webhookList) SetYAML(v yamldoc.Value) (err error) {
	*l.settings, err = webhook.ParseSettings(v)
	return err
}

// checkWebhookFiles reads the files that a start would read.
func checkWebhookFiles(o server.Options) error { return o.Webhooks.CheckFiles() }
