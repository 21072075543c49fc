package httpapi

import (
	"net/http"
	"regexp"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// aiRoute matches the routes of Nacos 3's AI registry under any context path: its console has none,
// and advice to correct the path would not help.
var aiRoute = regexp.MustCompile(`/v3/(admin|client|console)/ai(/|$)`)

// noAIRegistry responds 501, because SDKs take a 404 for an item that is not published yet, and try
// other nodes after a 503. Some tools print only message and others only data.
func noAIRegistry(r *request.Context) error {
	const text = "rollcall has no AI registry (MCP servers, agents, prompts, skills); point this client at a Nacos 3 server"
	b, err := encode.AppendValue(r.Buffer(), map[string]any{"code": envelope.CodeServer, "message": text, "data": text})
	if err != nil {
		return err
	}
	return r.Write(http.StatusNotImplemented, request.TypeJSON, b)
}
