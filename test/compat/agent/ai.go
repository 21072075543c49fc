package agent

import (
	"context"
	"regexp"
	"slices"
	"time"
)

// Entry names an MCP server (kind "mcp") or an agent ("a2a"). An empty version is the latest.
type Entry struct{ Kind, Name, Version string }

// Found is what a client knows of an Entry. URLs is sorted and has no duplicates.
type Found struct {
	Version     string
	Tools, URLs []string // an agent's skills count as tools
}

// AIClient is a client of the AI registry within an agent.
type AIClient struct {
	agent *Agent
	name  string
}

// noAbilities is how an SDK refuses a call about the AI registry while it has no connection.
var noAbilities = regexp.MustCompile(`(?i)not connected|version is too low`)

// OpenAI makes a client and waits until it has connected, for the reason that open gives.
func (a *Agent) OpenAI(ctx context.Context, name, servers string, as Account) (*AIClient, error) {
	c := &AIClient{agent: a, name: name}
	if _, err := a.callOnce(ctx, Request{Do: "ai-open", Client: name, Servers: servers, User: as.User, Password: as.Password}); err != nil {
		return nil, err
	}
	for end := time.Now().Add(connectWithin); ; time.Sleep(connectPause) {
		l, err := a.callOnce(ctx, c.request("ai-query", Entry{Kind: "a2a", Name: "none"}))
		if !noAbilities.MatchString(l.Error) {
			return c, nil
		}
		if time.Now().After(end) {
			return nil, err
		}
	}
}

func (c *AIClient) request(do string, e Entry) Request {
	return Request{Do: do, Client: c.name, Kind: e.Kind, Service: e.Name, Version: e.Version}
}

// Provide releases a version as the latest, and registers an endpoint of it.
func (c *AIClient) Provide(ctx context.Context, e Entry, h Host) error {
	r := c.request("ai-provide", e)
	r.Hosts = []Host{h}
	_, err := c.agent.call(ctx, r)
	return err
}

// Query asks a node.
func (c *AIClient) Query(ctx context.Context, e Entry) (Found, error) {
	return c.find(ctx, "ai-query", e)
}

// Held subscribes unless the client has, and returns what the subscription last delivered.
func (c *AIClient) Held(ctx context.Context, e Entry) (Found, error) {
	return c.find(ctx, "ai-held", e)
}

func (c *AIClient) find(ctx context.Context, do string, e Entry) (Found, error) {
	l, err := c.agent.callOnce(ctx, c.request(do, e))
	slices.Sort(l.URLs)
	return Found{Version: l.Version, Tools: l.Names, URLs: slices.Compact(l.URLs)}, err
}

// StoreTools has the router write a server's tools back with another description, and returns the description
// that it then reads.
func (c *AIClient) StoreTools(ctx context.Context, e Entry, description string) (string, error) {
	r := c.request("ai-store-tools", e)
	r.Content = description
	l, err := c.agent.call(ctx, r)
	return l.Content, err
}

// CallTool has the router call the tool "greet" of the MCP server at a URL.
func (c *AIClient) CallTool(ctx context.Context, url string) (string, error) {
	l, err := c.agent.callOnce(ctx, Request{Do: "ai-call", Client: c.name, Content: url})
	return l.Content, err
}

// FailedHandshakes is how many negotiations of abilities have failed in the Python agent, with any of its clients.
func (a *Agent) FailedHandshakes(ctx context.Context) (int, error) {
	l, err := a.callOnce(ctx, Request{Do: "ai-handshakes"})
	return l.Count, err
}
