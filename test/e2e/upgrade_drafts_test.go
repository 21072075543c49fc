//go:build upgrade

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Each node gets config.discarded into its settings when it is upgraded, as CHANGELOG.md says.
func TestUpgrade_DraftsAreDecidedAlikeByBothVersions(t *testing.T) {
	t.Parallel()
	site := &hookSite{t: t, address: freeport.FreeAddress(t), signed: true}
	site.start()
	t.Cleanup(func() { site.stop() })
	old := append(previousCommand(t), "--config", hookSettings(t, site, "config.drafted"))
	upgraded := []string{binary, "--grpc-addr=off", "--config", hookSettings(t, site, "config.drafted, config.discarded")}
	c := nodes.New(t, binary, 3)
	for _, n := range c.Nodes() {
		n.Command = old
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	for _, n := range c.Nodes() {
		c.Until("the earlier feature level on "+n.ID, func() bool { return atPreviousLevel(t, n) })
	}

	order := rollOrder(c)
	restartAtPreviousLevel(t, c, order[0], upgraded)
	decideDrafts(t, c, "old-leader")
	restartAtPreviousLevel(t, c, order[1], upgraded)
	if c.Leader() == order[2] {
		restartAtPreviousLevel(t, c, order[2], old)
	}
	decideDrafts(t, c, "new-leader")
	restartAs(t, order[2], upgraded)
	c.WaitReady(c.Nodes()...)
	for _, n := range c.Nodes() {
		c.Until("this build's feature level on "+n.ID, func() bool { return featureLevel(t, n) == fsm.Level })
	}
	decideDrafts(t, c, "upgraded")

	awaitNoBacklog(c, wait.Patience)
	_, bodies := site.received()
	for _, phase := range []string{"old-leader", "new-leader", "upgraded"} {
		heard := func(kind string) bool {
			return slices.ContainsFunc(bodies, func(body string) bool { return strings.Contains(body, kind) && strings.Contains(body, phase) })
		}
		wantDiscards := phase != "old-leader"
		if !heard("config.drafted") || heard("config.discarded") != wantDiscards {
			t.Errorf("%s: the webhook got %s", phase, bodies)
		}
	}
}

// hookSettings writes a settings file with one webhook.
func hookSettings(t *testing.T, site *hookSite, events string) (path string) {
	dir := t.TempDir()
	settings := fmt.Sprintf("webhooks:\n- {name: ops, events: [%s], url-file: %s/url, secret-file: %[2]s/key}\n", events, dir)
	for name, content := range map[string]string{"url": "http://" + site.address, "key": hookKey, "settings": settings} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "settings")
}

// decideDrafts drafts, repeats, approves and discards through each node, and then compares the states.
func decideDrafts(t *testing.T, c *nodes.Cluster, group string) {
	for _, n := range c.Nodes() {
		d := drafter{t, n, group}
		d.publish("first")
		id := d.draft("second")
		d.publish("first")
		d.call(http.MethodPost, "/configs/draft/approve?id="+id, "", http.StatusOK)
		d.call(http.MethodPost, "/configs/draft/approve?id="+d.draft("third"), "", http.StatusOK)
		d.call(http.MethodDelete, "/configs/draft?reason=no&id="+d.draft("fourth"), "", http.StatusOK)
	}
	var v apiv1.Verification
	body := drafter{t, c.Leader(), group}.call(http.MethodGet, "/verification", "", http.StatusOK)
	err := json.Unmarshal(body, &v)
	missing := slices.ContainsFunc(v.Nodes, func(n apiv1.NodeDigest) bool { return n.Digest == "" })
	if err != nil || !v.Equal || missing {
		t.Fatalf("%s: the states differ: %s", group, body)
	}
}

// drafter changes the configuration that is named after its node.
type drafter struct {
	t     *testing.T
	node  *nodes.Node
	group string
}

func (d drafter) call(method, route, body string, status int) []byte {
	d.t.Helper()
	a, err := d.node.Native(d.t.Context(), method, route, body)
	if err != nil || a.Status != status {
		d.t.Fatalf("%s: %s %s on %s: %d %s %v, want %d", d.group, method, route, d.node.ID, a.Status, a.Body, err, status)
	}
	return []byte(a.Body)
}

func (d drafter) publish(content string) {
	d.t.Helper()
	form := url.Values{"dataId": {d.node.ID}, "group": {d.group}, "content": {content}}
	a, err := d.node.Send(d.t.Context(), http.MethodPost, "/nacos/v1/cs/configs", form)
	if err != nil || a.Status != http.StatusOK {
		d.t.Fatalf("%s: publish on %s: %d %s %v", d.group, d.node.ID, a.Status, a.Body, err)
	}
}

func (d drafter) draft(content string) (id string) {
	d.t.Helper()
	changes := fmt.Sprintf(`{"changes":[{"action":"publish","group":%q,"dataId":%q,"content":%q}]}`, d.group, d.node.ID, content)
	body := d.call(http.MethodPost, "/configs/drafts", changes, http.StatusOK)
	var result apiv1.ConfigDraftResult
	if err := json.Unmarshal(body, &result); err != nil || result.Draft == nil {
		d.t.Fatalf("%s: no draft in %s", d.group, body)
	}
	return fmt.Sprint(result.Draft.ID)
}
