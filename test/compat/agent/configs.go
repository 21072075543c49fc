package agent

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// ConfigGroup is the group of all configurations that agents use.
const ConfigGroup = "COMPAT"

// Account is a user name and its password. The zero value is for a cluster without accounts.
type Account struct{ User, Password string }

// Configs is one configuration client within an agent. Content is never empty, so "" stands for an
// absent configuration, whatever the SDK returns for one.
type Configs struct {
	// Folder is a part of the path of this client's snapshots. It is needed only to tell them from those of
	// the agent's other clients.
	Folder string

	agent *Agent
	name  string
}

// OpenConfigs makes a configuration client. One with the name and servers of an earlier one finds its
// snapshot files. A gRPC client may not have connected yet.
func (a *Agent) OpenConfigs(ctx context.Context, name, servers, namespace string, as Account) (*Configs, error) {
	_, err := a.call(ctx, Request{Do: "config-open", Client: name, Servers: servers, Namespace: namespace, User: as.User, Password: as.Password})
	return &Configs{agent: a, name: name}, err
}

// OpenConfigsTLS is OpenTLS for a configuration client.
func (a *Agent) OpenConfigsTLS(ctx context.Context, name, servers string, as Account) (*Configs, error) {
	_, err := a.call(ctx, Request{Do: "config-open", Client: name, Servers: servers, User: as.User, Password: as.Password, TLS: true})
	return &Configs{agent: a, name: name}, err
}

func (c *Configs) do(ctx context.Context, r Request) (Line, error) {
	r.Client, r.Group = c.name, ConfigGroup
	return c.agent.call(ctx, r)
}

// Publish stores a content.
func (c *Configs) Publish(ctx context.Context, dataID, content string) error {
	return c.Swap(ctx, dataID, content, "")
}

// Swap stores a content in place of the one with that md5. It needs the ability "swap".
func (c *Configs) Swap(ctx context.Context, dataID, content, md5 string) error {
	_, err := c.do(ctx, Request{Do: "config-publish", DataID: dataID, Content: content, MD5: md5})
	return err
}

// Remove deletes a configuration.
func (c *Configs) Remove(ctx context.Context, dataID string) error {
	_, err := c.do(ctx, Request{Do: "config-remove", DataID: dataID})
	return err
}

// Read returns what the SDK gives an application: the server's content, or else its snapshot.
func (c *Configs) Read(ctx context.Context, dataID string) (string, error) {
	l, err := c.do(ctx, Request{Do: "config-read", DataID: dataID})
	return l.Content, err
}

// Listen collects the callbacks about a configuration.
func (c *Configs) Listen(ctx context.Context, dataID string) (*Feed, error) {
	f := c.agent.feed("config", c.name, ConfigGroup, dataID)
	_, err := c.do(ctx, Request{Do: "config-listen", DataID: dataID})
	return f, err
}

// Fuzzy collects events about the configurations of a pattern. It needs the ability "fuzzy".
func (c *Configs) Fuzzy(ctx context.Context, pattern string) (*Feed, error) {
	f := c.agent.feed("fuzzy", c.name, "", "")
	_, err := c.do(ctx, Request{Do: "config-fuzzy", DataID: pattern})
	return f, err
}

// Supervise is Client.Supervise for a configuration client.
func (c *Configs) Supervise(ctx context.Context) (*Feed, error) {
	f := c.agent.feed("restart", c.name, "", "")
	_, err := c.do(ctx, Request{Do: "config-supervise"})
	return f, err
}

// Snapshot reads the SDK's copy of a configuration on disk. Without Folder, only one client of the agent
// may have read that data ID. SDKs write in place, so a file is empty for a moment each time.
func (c *Configs) Snapshot(dataID string) (content string, found bool) {
	// Every SDK has a layout of its own, but the file's name starts with the data ID in all of them.
	_ = filepath.WalkDir(c.agent.cmd.Dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(path, "encrypted-data-key") || !strings.Contains(path, c.Folder) {
			return nil
		}
		if rest, ok := strings.CutPrefix(d.Name(), dataID); !ok || rest != "" && !strings.Contains(rest, ConfigGroup) {
			return nil
		}
		text, err := os.ReadFile(path)
		content, found = string(text), err == nil
		return filepath.SkipAll
	})
	return content, found
}
