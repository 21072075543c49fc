package configs

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// The dump is that of Nacos 3.0.3 on MySQL, with the servers of test/migration/ai.py.
func TestImport_MCPServersOfADumpAreServedAndTheirEndpointsNamed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Leader()
		s := importing(t, m.HTTP)
		const dump = "configs import ../nacosdump/testdata/mysql-mcp.sql --yes"
		s.prints(dump+" -n prod", 0, "of its service: prod/mcp-endpoints@@weather::1.0.0.")
		s.prints(dump, 0, "public/mcp-endpoints@@weather::2.0.0", "0 skipped")
		for path, want := range map[string]string{
			"ai/mcp?mcpName=weather":                   `"version":"2.0.0","release_date"`,
			"ai/mcp?mcpName=weather&version=3.0.0-rc1": `天气`,
			"ai/mcp/list":                              `"totalCount":3`,
			"cs/config/list?search=accurate&pageNo=1&pageSize=9&configTags=mcpServerName=files": `"totalCount":1`,
		} {
			if got, err := m.Call(http.MethodGet, "/nacos/v3/admin/"+path, ""); err != nil || !strings.Contains(got.Body, want) {
				t.Errorf("%s: %+v, %v", path, got, err)
			}
		}
	})
}
