// Package promsd serves Nacos' routes for Prometheus' HTTP service discovery, and holds the rules that
// /api/v1/sd shares with them. It starts no goroutines.
package promsd

import (
	"iter"
	"net"
	"net/http"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/jsonarray"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Reader reads this node's state. Its methods do not block.
type Reader interface {
	NamespaceIDs() []string
	Services(namespace string) []*registry.Service
	IsMirror(namespace string) bool
	Accounts() *account.Accounts
}

// Routes list all instances, those of a namespace, and those of the services of one name in all its groups.
func Routes(state Reader) []request.Route {
	h := handler{state}
	return []request.Route{
		request.Get("/nacos/prometheus", request.Shared, h.list),
		request.Get("/nacos/prometheus/namespaceId/:namespace", request.Shared, h.list),
		request.Get("/nacos/prometheus/namespaceId/:namespace/service/:key", request.Shared, h.list),
	}
}

type handler struct{ state Reader }

func (h handler) list(r *request.Context) error {
	scope := Scope{Namespace: r.Gin.Param("namespace"), Service: form.PathKey(r)}
	services := h.readable(r, scope)
	if len(services) == 0 && !MayReadSome(r, h.state.Accounts(), scope) {
		return auth.ErrDenied
	}
	if jsonarray.Write(r, targets(services)) != nil {
		panic(http.ErrAbortHandler) // the client must not take a part for the whole
	}
	return nil
}

func (h handler) readable(r *request.Context, scope Scope) (found []*registry.Service) {
	ids := []string{scope.Namespace}
	if scope.Namespace == "" {
		ids = h.state.NamespaceIDs()
	}
	for _, id := range ids {
		if scope.Namespace == "" && h.state.IsMirror(id) { // its own site scrapes it
			continue
		}
		for _, s := range h.state.Services(id) {
			if (scope.Service == "" || scope.Service == s.Key.FullName()) && mayRead(r, auth.Service(s.Key)) {
				found = append(found, s)
			}
		}
	}
	return found
}

// targets includes unhealthy and disabled instances, as Nacos does.
func targets(services []*registry.Service) iter.Seq[apiv1.TargetGroup] {
	return func(yield func(apiv1.TargetGroup) bool) {
		for _, s := range services {
			for _, in := range s.Instances() {
				if !yield(targetOf(in)) {
					return
				}
			}
		}
	}
}

func targetOf(in *registry.Instance) apiv1.TargetGroup {
	labels := map[string]string{"__meta_clusterName": in.Cluster}
	for _, pair := range in.Metadata {
		name := LabelPart(pair.Key)
		if name == "" || unicode.IsDigit(rune(name[0])) {
			name = "_" + name
		}
		labels[name] = pair.Value
	}
	address := net.JoinHostPort(registry.BareIP(in.IP), strconv.Itoa(int(in.Port)))
	return apiv1.TargetGroup{Targets: []string{address}, Labels: labels}
}

// LabelPart replaces what a label name must not hold by "_". One bad name makes Prometheus drop the response.
func LabelPart(text string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return r
		}
		return '_'
	}, text)
}
