package configs

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
)

// printListening prints the configurations that the clients at an address listen to or have only read: in all
// namespaces, unless -n names one.
func (s session) printListening(ctx context.Context, address string) error {
	namespace, where := "", ""
	if s.Cmd.Flags().Changed("namespace") {
		namespace, where = s.namespace, " in namespace "+s.namespace
	}
	var found apiv1.ConfigWatches
	if err := s.API.Get(ctx, api.Path("configs", "listeners"), api.Query("address", address, "namespace", namespace, "limit", "100000"), &found); err != nil {
		return err
	}
	s.noteUnanswered(found.Unanswered)
	if found.Total > len(found.Items) {
		s.Note("Only the first %d of %d are listed.", len(found.Items), found.Total)
	}
	if s.group != "" {
		found.Items = slices.DeleteFunc(found.Items, func(w apiv1.ConfigWatch) bool { return w.Group != s.group })
		found.Total, where = len(found.Items), where+" in group "+s.group
	}
	kinds := []string{apiv1.MistakeRefused, apiv1.MistakeNamespace, apiv1.MistakeMissing, apiv1.MistakeUnwatched, apiv1.MistakeUnconnected}
	seen := s.mistakes(ctx, api.Query("address", address, "namespace", namespace, "group", s.group, "kind", strings.Join(kinds, ",")))
	reads := slices.DeleteFunc(seen.Reads, func(r apiv1.ConfigRead) bool {
		return slices.ContainsFunc(found.Items, func(w apiv1.ConfigWatch) bool { return w.ConfigKey == r.ConfigKey })
	})
	all := listening{found, reads}
	apps := s.appNames(ctx, address)
	err := s.Print(all, func(t *output.Text) { all.render(t, apps, address, namespace, where) })
	s.nameMistakes(seen)
	if len(seen.Items) == 0 && where == "" { // a filter may hide what the host has asked for
		s.noteWhatToCheck(all)
	}
	return err
}

// listening is what the nodes know of the clients at an address.
type listening struct {
	apiv1.ConfigWatches
	Reads []apiv1.ConfigRead `json:"reads,omitempty"`
}

func (l listening) render(t *output.Text, apps *appNames, address, namespace, where string) {
	if len(l.Items) == 0 {
		t.Line("No client at %s listens to a configuration that you may read%s.", address, where)
	} else {
		t.Row("NAMESPACE", "NAME", "APP", "NODE", "CURRENT")
	}
	for _, w := range l.Items {
		t.Row(w.Namespace, name(w.ConfigKey), apps.of(w.App, address, w.DataID), w.Node, currency(w.Current, w.Missing))
		t.Name(spell.ConfigIn(namespace, w.ConfigKey))
	}
	if len(l.Reads) == 0 {
		return
	}
	t.Line("")
	t.Row("NAMESPACE", "ONLY READ", "FOUND", "LAST")
	for _, r := range l.Reads {
		t.Row(r.Namespace, name(r.ConfigKey), r.Found, output.Age(r.Last))
		t.Name(spell.ConfigIn(namespace, r.ConfigKey))
	}
}

// noteWhatToCheck doubts the connection only if nothing has come from the address.
func (s session) noteWhatToCheck(l listening) {
	reads := slices.ContainsFunc(l.Reads, func(r apiv1.ConfigRead) bool { return !isDubbos(r.ConfigKey) })
	listens := slices.ContainsFunc(l.Items, func(w apiv1.ConfigWatch) bool { return !isDubbos(w.ConfigKey) })
	if reads || listens {
		s.Note("This host reaches the cluster. If a Spring application there lacks a key that is not listed, " +
			"add it to spring.config.import, beside which Spring ignores shared-configs and extension-configs.")
	}
	if l.Total+len(l.Reads) > 0 {
		return
	}
	s.Note("An application that has listened and then exited leaves no trace. " +
		"If one there lacks a configuration, check that spring.config.import names it, also if it has a bootstrap.yml. " +
		"Then run rollcall doctor in its network, with its server-addr as --addr.")
}

func isDubbos(k apiv1.ConfigKey) bool { return hasDubboKey(k) || dubbo.IsDataID(k.DataID) }
