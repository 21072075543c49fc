package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// ailingMirrors are those that are not live and concern a scope. A cause names servers and files, so it needs the permission
// for the whole mirror.
func (h troubles) ailingMirrors(c *rest.Call, scope Scope, found []apiv1.Problem) (shown []apiv1.Mirror) {
	ailing := slices.DeleteFunc(h.Links.Status().Mirrors, func(m apiv1.Mirror) bool { return m.State == apiv1.MirrorLive })
	if len(ailing) == 0 {
		return nil
	}
	needed := h.neededNamespaces(c, scope, found)
	for _, m := range ailing {
		whole := mayReadAll(c, m.Namespace)
		if !whole {
			m.Instances, m.Problem = 0, ""
		}
		if needed[m.Namespace] || whole && scope.Service == "" && fits(scope.Namespace, m.Namespace) {
			shown = append(shown, m)
		}
	}
	return shown
}

// neededNamespaces are those of a scope's readable services, and of their fallbacks. A question about one service leaves out
// its fallback while its own instances serve.
func (h troubles) neededNamespaces(c *rest.Call, scope Scope, found []apiv1.Problem) map[string]bool {
	keys := rest.Map(h.servicesIn(c, scope), func(s *registry.Service) registry.ServiceKey { return s.Key })
	for _, p := range found { // a service that is down may have been cleaned up
		keys = append(keys, keyOf(p.ServiceKey))
	}
	needed := map[string]bool{}
	for _, k := range keys {
		needed[k.Namespace] = true
		if scope.Service != "" && outbox.Serves(h.State.Service(k)) {
			continue
		}
		for source := range h.Inspector.Fallbacks().Sources(k) {
			needed[source.Namespace] = true
		}
	}
	return needed
}
