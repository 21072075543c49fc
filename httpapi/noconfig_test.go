package httpapi

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

// An SDK that reads 404 deletes its last local copy of a configuration.
func TestConfigurationRoutes_Respond503(t *testing.T) {
	s, _ := newTestServer(t, nil)
	for _, line := range []string{
		"GET /v1/cs/configs", "GET /v1/cs/configs/", "POST /v1/cs/configs", "DELETE /v1/cs/configs", "POST /v1/cs/configs/listener",
		"GET /v1/cs/history", "GET /v2/cs/config", "POST /v2/cs/config", "GET /v2/cs/history/list", "GET /v3/client/cs/config",
		"GET /v3/admin/cs/config/list", "DELETE /v3/admin/cs/config", "GET /v3/console/cs/config",
	} {
		method, path, _ := strings.Cut(line, " ")
		w := do(s, method, "/nacos"+path+"?dataId=shop.properties&group=DEFAULT_GROUP")
		if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "no configuration service") {
			t.Errorf("%s: %d %s", line, w.Code, w.Body)
		}
		var envelope struct{ Code int }
		if !strings.HasPrefix(path, "/v1/") && (json.Unmarshal(w.Body.Bytes(), &envelope) != nil || envelope.Code != 30000) {
			t.Errorf("%s: no envelope with code 30000: %s", line, w.Body)
		}
	}
	for _, path := range []string{"/nacos/v1/css", "/nacos/v2/css/config", "/nacos/v3/admin/css", "/cs/configs"} {
		if w := do(s, http.MethodGet, path); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", path, w.Code)
		}
	}
}
