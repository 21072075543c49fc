package twogroups

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config"
)

// MyName is the MCP server and agent that Reader and Writer have permissions for. It does not exist.
const MyName = "mine"

// ServerID is that of the MCP server of Full, which refers to a service of Theirs.
const ServerID = "66666666-6666-4666-8666-666666666666"

// aiOf stores an MCP server and an agent as Nacos does.
func aiOf(name string) config.Write {
	put := func(group, dataID, more string) config.Op {
		return config.Op{Action: config.Put, Key: config.NewKey("", group, dataID),
			Value: config.Value{Content: fmt.Sprintf(`{"name":%q,"description":%q,%s}`, name, Secret, more)}}
	}
	const versions = `"latestPublishedVersion":"1","versionDetails":[{"version":"1"},{"version":"` + Secret + `"}]`
	return config.Write{Ops: []config.Op{
		put("mcp-server-versions", ServerID+"-mcp-versions.json", versions),
		put("mcp-server", ServerID+"-1-mcp-server.json", `"remoteServerConfig":{"serviceRef":{"groupName":"THEIRS","serviceName":"`+Secret+`-service"}}`),
		put("agent", name, versions),
		put("agent-version", name+"-1", `"version":"1","url":"http://a","preferredTransport":"JSONRPC","protocolVersion":"0.3"`),
	}}
}

// AIFields are the fields of requests about the MCP server and the agent of an aim, with specifications as JSON. Those
// of the first stock name them. The others reach for that server's id and for the aim's service under MyName.
func (a Aim) AIFields() []map[string]string {
	server := func(name, more string) string { return fmt.Sprintf(`{"name":%q,"version":"2",%s}`, name, more) }
	ref := fmt.Sprintf(`{"groupName":"THEIRS","serviceName":%q}`, a.Service)
	return []map[string]string{
		{"mcpName": a.DataID, "agentName": a.DataID, "serverSpecification": server(a.DataID, `"protocol":"stdio"`),
			"agentCard": server(a.DataID, `"url":"http://b","preferredTransport":"JSONRPC","protocolVersion":"0.3"`)},
		{"mcpId": ServerID, "serverSpecification": server(MyName, `"protocol":"stdio","id":"`+ServerID+`"`)},
		{"mcpId": ServerID, "mcpName": MyName, "serverSpecification": server(MyName, `"protocol":"mcp-sse"`), "endpointSpecification": `{"type":"REF","data":` + ref + `}`},
		{"serverSpecification": server(MyName, `"protocol":"stdio","remoteServerConfig":{"frontEndpointConfigList":[{"endpointType":"REF","endpointData":`+ref+`}]}`)},
	}
}
