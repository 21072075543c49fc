package ai

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/server"
)

func smallShare(o *server.Options) { o.RequestMemory = "2MiB" }

// storeWideIndex stores an index with 100 fields for each version, which takes five times its size once parsed.
func (w world) storeWideIndex(number, versions int) {
	detail := `{"version":"1"`
	for i := range 100 {
		detail += fmt.Sprintf(`,"%d":0`, i)
	}
	w.store("mcp-server-versions", fmt.Sprintf("00000000-0000-4000-8000-%012d-mcp-versions.json", number),
		fmt.Sprintf(`{"name":"wide%d","versionDetails":[%s{"version":"2"}]}`, number, strings.Repeat(detail+"},", versions)))
}

func TestParsing_WithoutMemoryIsRefusedAndNotTakenForAbsence(t *testing.T) {
	run(t, 1, smallShare, func(t *testing.T, w world) {
		w.storeWideIndex(1, 500)
		w.refused(400, "--request-memory", queryServer, object{"mcpName": "wide1"})
		w.refused(400, "--request-memory", releaseServer, release(serverSpec("wide1", "3", true, ""), "null", "null"))
		if outcome, _ := w.http("GET", "mcp/list", "mcpName", "other", "pageNo", "1", "pageSize", "1"); !strings.HasPrefix(outcome, "413/") {
			t.Errorf("a list that must parse the index: %s, want 413", outcome)
		}
	})
}

func TestList_NeedsMemoryForOneIndexAtATime(t *testing.T) {
	run(t, 1, smallShare, func(t *testing.T, w world) {
		for i := range 20 {
			w.storeWideIndex(i, 50)
		}
		has(t, w.want("200/0", "GET", "mcp/list", "pageNo", "2", "pageSize", "1"), "totalCount", "20", "pageItems.*.name", "[wide1]")
	})
}
