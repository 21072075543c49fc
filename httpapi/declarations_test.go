package httpapi

import (
	"maps"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// declaredRoutes are the routes of a server with some endpoints of /api/v1.
func declaredRoutes(t *testing.T) []request.Route {
	s, _ := newTestServer(t, func(o *Options) { o.Native = native.Quotas{}.Endpoints() })
	return s.routes
}

// The audit log leaves out only what SDKs send all the time.
func TestRoutes_FewLeaveCommandsOutOfTheAuditLog(t *testing.T) {
	t.Parallel()
	want := map[string]request.Audit{
		"POST /nacos/v1/ns/instance":          request.AuditExceptEphemeral,
		"DELETE /nacos/v1/ns/instance":        request.AuditExceptEphemeral,
		"POST /nacos/v2/ns/instance":          request.AuditExceptEphemeral,
		"DELETE /nacos/v2/ns/instance":        request.AuditExceptEphemeral,
		"POST /nacos/v3/client/ns/instance":   request.AuditExceptEphemeral,
		"DELETE /nacos/v3/client/ns/instance": request.AuditExceptEphemeral,
		"PUT /nacos/v1/ns/instance/beat":      request.AuditNothing,
		"PUT /nacos/v1/ns/api/beat":           request.AuditNothing,
		"GET /nacos/v1/ns/api/clientBeat":     request.AuditNothing,
		"PUT /nacos/v2/ns/instance/beat":      request.AuditNothing,
	}
	got := map[string]request.Audit{}
	for _, rt := range declaredRoutes(t) {
		if rt.Audit != request.AuditEverything {
			got[rt.Method+" "+rt.Path] = rt.Audit
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}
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
