package configs

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// printListening prints the configurations that the clients at an address listen to: in all namespaces, unless
// -n names one.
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
	defer s.noteMistakesAt(ctx, address, namespace, found.Total > 0)
	if found.Total > len(found.Items) {
		s.Note("Only the first %d of %d are listed.", len(found.Items), found.Total)
	}
	if s.group != "" {
		found.Items = slices.DeleteFunc(found.Items, func(w apiv1.ConfigWatch) bool { return w.Group != s.group })
		found.Total, where = len(found.Items), where+" in group "+s.group
	}
	apps := s.appNames(ctx, address)
	return s.Print(found, func(t *output.Text) {
		if len(found.Items) == 0 {
			t.Line("No client at %s listens to a configuration that you may read%s.", address, where)
			return
		}
		t.Row("NAMESPACE", "NAME", "APP", "NODE", "CURRENT")
		for _, w := range found.Items {
			t.Row(w.Namespace, name(w.ConfigKey), apps.of(w.App, address, w.DataID), w.Node, currency(w.Current, w.Missing))
		}
	})
}

// noteMistakesAt also says what to check if no node knows anything of an address.
func (s session) noteMistakesAt(ctx context.Context, address, namespace string, listens bool) {
	kinds := []string{apiv1.MistakeRefused, apiv1.MistakeNamespace, apiv1.MistakeMissing, apiv1.MistakeUnwatched, apiv1.MistakeUnconnected}
	named := s.noteMistakes(ctx, api.Query("address", address, "namespace", namespace, "group", s.group, "kind", strings.Join(kinds, ",")))
	if !named && !listens && namespace == "" {
		s.Note("If an application there lacks one, check its spring.config.import and spring.cloud.nacos.config.server-addr, and that it reaches the gRPC port (9848 by default).")
	}
}
