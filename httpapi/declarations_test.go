package httpapi

import (
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/internal/loader"
	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// declaredRoutes are the routes of a server with its optional parts.
func declaredRoutes(t *testing.T) []request.Route {
	s, _ := newTestServer(t, func(o *Options) { o.Native = native.Quotas{}.Endpoints() })
	return slices.Concat(s.routes, new(loader.Loader).Routes())
}

// A route that forgot its dialect would report errors in a format that its clients cannot read.
func TestRoutes_DeclareTheDialectOfTheirAPI(t *testing.T) {
	t.Parallel()
	dialects := map[string]request.Dialect{
		request.V2Prefix: request.DialectV2, request.V3Prefix: request.DialectV3, "/api/v1/": request.DialectNative,
	}
	for _, rt := range declaredRoutes(t) {
		want := request.DialectV1
		for prefix, dialect := range dialects {
			if strings.HasPrefix(rt.Path, prefix) {
				want = dialect
			}
		}
		if rt.Dialect != want {
			t.Errorf("%s %s has dialect %d, want %d", rt.Method, rt.Path, rt.Dialect, want)
		}
	}
}
