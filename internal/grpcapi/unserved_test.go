package grpcapi_test

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

func TestUnservedFeatures_FailInTheirOwnTypeAndKeepTheConnection(t *testing.T) {
	c := start(t, nil).open()
	c.SetUp(grpcclient.JavaSetup)
	abilities := c.Push("SetupAckRequest")["abilityTable"].(object)
	for _, name := range []string{"lock", "mcp", "agent", "agentCardV1", "mcpDraftRelease", "radV1", "radWatchV1"} {
		if abilities[name] != false {
			t.Errorf("the ability %s is not denied: %v", name, abilities)
		}
	}
	for call, feature := range map[string]string{
		"LockOperation": "locks", "QueryPrompt": "prompts",
		"QueryMcpServer": "MCP", "ReleaseMcpServer": "MCP", "McpServerEndpoint": "MCP",
		"QueryAgentCard": "agents", "ReleaseAgentCard": "agents", "AgentEndpoint": "agents", "BatchAgentEndpoint": "agents",
	} {
		kind, got := c.Call(call+"Request", object{})
		if kind != strings.TrimPrefix(call, "Batch")+"Response" || got["errorCode"] != 501.0 || !strings.Contains(got["message"].(string), feature) {
			t.Errorf("%s: %s %v", call, kind, got)
		}
	}
	c.OK("HealthCheckRequest", object{})
}
