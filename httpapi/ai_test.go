package httpapi

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

func TestAIRoutes_SayThatTheyAreNotServed(t *testing.T) {
	t.Parallel()
	for _, root := range []string{"/nacos", "/registry"} {
		s, _ := newTestServer(t, func(o *Options) { o.ContextPath = root })
		for _, path := range []string{"console/ai/mcp/list", "client/ai/prompt", "client/ai/skills", "admin/ai"} {
			for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete} {
				w := do(s, method, root+"/v3/"+path)
				var got struct {
					Code          int
					Message, Data string
				}
				err := json.Unmarshal(w.Body.Bytes(), &got)
				if err != nil || w.Code != http.StatusNotImplemented || got.Code == 0 || !strings.Contains(got.Message, "prompts, skills") || got.Data != got.Message {
					t.Errorf("%s %s: %d %s", method, path, w.Code, w.Body)
				}
			}
		}
		if w := do(s, http.MethodGet, root+"/v3/admin/aim"); w.Code != http.StatusNotFound {
			t.Errorf("another unknown path: %d %s", w.Code, w.Body)
		}
	}
}
