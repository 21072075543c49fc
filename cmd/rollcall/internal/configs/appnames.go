package configs

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// appNames finds the applications of listeners that report no name, as Spring Cloud's, by their hosts.
type appNames struct {
	list func() []apiv1.Application
	// onHost is nil until a listener needs it.
	onHost map[string][]string
}

// appNames looks at one host, or for "" at all.
func (s session) appNames(ctx context.Context, host string) *appNames {
	return &appNames{list: func() []apiv1.Application {
		if s.Format != output.Table {
			return nil
		}
		var list apiv1.Applications
		all, _ := api.Pages(ctx, s.API, api.Path("applications"), api.Query("ip", host), &list, &list.Page) // without it they stay unnamed
		return all
	}}
}

// of is the reported name, or else a guess that is marked as one.
func (n *appNames) of(reported, host, dataID string) string {
	if reported != "" {
		return reported
	}
	if name := n.guess(host, dataID); name != "" {
		return name + " (guessed)"
	}
	return ""
}

// guess is the host's only application, or the one that the configuration is named after.
func (n *appNames) guess(host, dataID string) (name string) {
	if n.onHost == nil {
		n.load()
	}
	if len(n.onHost[host]) == 1 {
		return n.onHost[host][0]
	}
	for _, app := range n.onHost[host] {
		if strings.HasPrefix(dataID, app) && len(app) > len(name) {
			name = app
		}
	}
	return name
}

func (n *appNames) load() {
	n.onHost = map[string][]string{}
	for _, a := range n.list() {
		for _, host := range a.Hosts {
			if a.NamedBy != "address" && !slices.Contains(n.onHost[host], a.Name) {
				n.onHost[host] = append(n.onHost[host], a.Name)
			}
		}
	}
}
