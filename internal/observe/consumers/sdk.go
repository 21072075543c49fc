package consumers

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// KeepsOldList reports whether the consumer's SDK ignores an empty list by default.
func (c *Consumer) KeepsOldList() bool { return !c.Native && sdk.Of(c.Agent).KeepsOldList }

// interactive reports whether an agent is curl or a browser. PowerShell and crawlers also call themselves Mozilla.
func interactive(agent string) bool {
	return strings.HasPrefix(agent, "curl/") ||
		strings.HasPrefix(agent, "Mozilla/") && !strings.Contains(agent, "PowerShell") && !strings.Contains(agent, "compatible;")
}
