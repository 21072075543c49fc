package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const clientsCheck = "clients"

// checkClients names those that are set up wrongly. It only warns, since strangers can cause its findings.
func checkClients(ctx context.Context, c *api.Client) []finding {
	// After an error there are none, and checkServices reports it.
	found, _ := readMistakes(ctx, c, apiv1.MistakeRefused, apiv1.MistakeNamespace, apiv1.MistakeUnconnected)
	// A list of its own, because all clients of an open cluster are in it, and would push the others out.
	unprepared, _ := readMistakes(ctx, c, apiv1.MistakeUnprepared)
	unprepared.Notes = slices.DeleteFunc(unprepared.Notes, func(note string) bool { return slices.Contains(found.Notes, note) })
	findings := listMistakes(clientsCheck, found)
	switch {
	case len(unprepared.Items) == 0:
		return findings
	case hasMadeAccounts(ctx, c):
		return append(findings, listMistakes(clientsCheck, unprepared)...)
	}
	return append(findings, summarizeUnprepared(unprepared))
}

func readMistakes(ctx context.Context, c *api.Client, kinds ...string) (found apiv1.Mistakes, err error) {
	err = c.Do(ctx, local("mistakes", "kind", strings.Join(kinds, ",")), &found)
	return found, err
}

func listMistakes(check string, found apiv1.Mistakes) (findings []finding) {
	for _, m := range found.Items {
		detail := m.Sentence()
		if m.Namespace != "" {
			detail = "in " + m.Namespace + ", " + detail
		}
		findings = append(findings, finding{check, "", warned, detail, m.Advice})
	}
	for _, note := range found.Notes {
		findings = append(findings, finding{check, "", warned, note, ""})
	}
	return findings
}

// hasMadeAccounts reports whether there is a user besides the first, or an API token. It is false for a caller who may not know.
func hasMadeAccounts(ctx context.Context, c *api.Client) bool {
	var users, tokens apiv1.Page[json.RawMessage]
	if c.Do(ctx, local("users", "limit", "2"), &users) != nil {
		return false
	}
	if len(users.Items) > 1 {
		return true
	}
	return c.Do(ctx, local("tokens", "limit", "1"), &tokens) == nil && len(tokens.Items) > 0
}

// summarizeUnprepared is one line, and no warning: a cluster without accounts is not preparing for --auth.
func summarizeUnprepared(found apiv1.Mistakes) finding {
	addresses := map[string][]string{}
	for _, m := range found.Items {
		app := cmp.Or(m.App, "unnamed clients")
		addresses[app] = append(addresses[app], m.Client())
	}
	var parts []string
	for _, app := range slices.Sorted(maps.Keys(addresses)) {
		slices.Sort(addresses[app])
		parts = append(parts, fmt.Sprintf("%s at %s", app, strings.Join(slices.Compact(addresses[app]), ", ")))
	}
	parts = append(parts, found.Notes...)
	return finding{clientsCheck, "", passed, "these need no login now, but --auth would refuse them: " + strings.Join(parts, "; "), ""}
}
