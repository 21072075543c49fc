package httpapi

import (
	"os"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

// The page that says what is served names every route.
func TestCompatibilityPage_NamesEveryRoute(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../docs/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	s, _ := newTestServer(t, nil)
	for _, rt := range s.routes {
		path := strings.Replace(rt.Path, request.NamingPrefix+"/ops/", request.NamingPrefix+"/operator/", 1) // one row for both
		named := false
		for _, line := range strings.Split(string(text), "\n") {
			named = named || strings.Contains(line, "`"+path+"`") && strings.Contains(line, rt.Method)
		}
		if !named {
			t.Errorf("no row has %s %s", rt.Method, rt.Path)
		}
	}
}
