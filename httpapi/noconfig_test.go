package httpapi

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

// An SDK that reads 404 deletes its last local copy of a configuration.
func TestUnknownConfigurationRoutes_Respond503(t *testing.T) {
	s, _ := newTestServer(t, nil)
	for _, line := range []string{
		"GET /v1/cs/unknown", "PATCH /v1/cs/configs", "POST /v2/cs/unknown", "GET /v3/client/cs/unknown", "DELETE /v3/admin/cs/unknown",
		"GET /v3/console/cs/unknown",
	} {
		method, path, _ := strings.Cut(line, " ")
		w := do(s, method, "/nacos"+path+"?dataId=shop.properties&group=DEFAULT_GROUP")
		if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "the configuration service has no route") {
			t.Errorf("%s: %d %s", line, w.Code, w.Body)
		}
		var envelope struct{ Code int }
		if !strings.HasPrefix(path, "/v1/") && (json.Unmarshal(w.Body.Bytes(), &envelope) != nil || envelope.Code != 30000) {
			t.Errorf("%s: no envelope with code 30000: %s", line, w.Body)
		}
	}
	for _, path := range []string{"/nacos/v1/css", "/nacos/v2/css/config", "/nacos/v3/admin/css"} {
		if w := do(s, http.MethodGet, path); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", path, w.Code)
		}
	}
}
