package grpc

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var changeDetails = regexp.MustCompile(` (from|within|as revision|because) .*`)

func changeLine(l apiv1.Change) string {
	return l.Kind + " " + l.Name + " " + changeDetails.ReplaceAllString(l.Summary, "")
}

// changesFromNow is a target that leaves out the start of the cluster.
func changesFromNow(c *company) string {
	c.pass(2 * time.Second)
	return "/changes?since=" + time.Now().UTC().Format(time.RFC3339)
}

func TestChanges_AnOutageStandsBetweenItsCauseAndItsCure(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		target := changesFromNow(c)
		publish := func(content string) {
			c.pass(time.Second)
			c.Leader().Must(t, http.MethodPost, "/nacos/v1/cs/configs", "dataId=tax.txt&group=G&content="+content)
			c.pass(time.Second)
		}
		tax := c.start("tax").provides("tax", "10.0.0.1")
		publish("bad")
		tax.Close()
		c.pass(40 * time.Second)
		const cause = ": its last instance lost its connection"
		const before = cause + "; instances tax 1 registered, 1 disconnected; config tax.txt published"
		listed(c, target, "outage tax down for 40s so far"+before, changeLine)
		listed(c, "/changes?since=10s", "", changeLine)

		publish("good")
		c.start("tax").provides("tax", "10.0.0.2")
		c.pass(time.Second)
		listed(c, target, "instances tax 10.0.0.2:8080 registered; config tax.txt published; outage tax down for 42s"+before, changeLine)
		listed(c, "/changes?since=10s&kind=outage", "outage tax down for 42s"+cause, changeLine)
		listed(c, target+"&namespace=other", "", changeLine)
		c.pass(10 * time.Second)
		listed(c, "/changes?since=10s", "", changeLine)
	})
}

func TestChanges_ReplacingInstancesThatDoNotServeIsNoRollout(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		old := c.start("tax").provides("tax", "10.0.0.1")
		target := changesFromNow(c)
		native[apiv1.Result](t, c.Leader(), http.MethodPut, "/drain?service=tax&ip=10.0.0.1&port=8080", "")
		c.pass(5 * time.Second)
		next := c.start("tax").provides("tax", "10.0.0.2")
		c.pass(time.Second)
		old.Close()
		c.pass(3 * time.Minute)
		c.start("tax").provides("tax", "10.0.0.3")
		next.Deregister("tax", "10.0.0.2")
		c.pass(time.Second)
		listed(c, target, "rollout; instances; outage; override", func(l apiv1.Change) string { return l.Kind })
	})
}

func TestChanges_ACrashIsNoRollout(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		target := changesFromNow(c)
		c.start("tax").provides("tax", "10.0.0.1")
		c.start("tax").provides("tax", "10.0.0.2").Close()
		c.pass(time.Second)
		listed(c, target, "instances", func(l apiv1.Change) string { return l.Kind })
	})
}

func TestChanges_ADeletionEndsAnOutageAndAJobHasNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		native[apiv1.Result](t, c.Leader(), http.MethodPut, "/service/minimum?service=job", `{"minInstances":0}`)
		c.start("").provides("job", "10.0.0.1").provides("retired", "10.0.0.1").Close()
		c.pass(5 * time.Second)
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service?service=retired", "")
		c.pass(5 * time.Second)
		listed(c, "/changes?kind=outage", "outage retired down for 5s, until the service was deleted: its last instance lost its connection", changeLine)
	})
}

func TestChanges_NameMCPServersAndAgents(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		target := changesFromNow(c)
		server := func(version string) string {
			return "serverSpecification=" + url.QueryEscape(`{"name":"weather","protocol":"stdio","version":"`+version+`"}`)
		}
		card := url.QueryEscape(`{"name":"plan 9","version":"1","url":"http://127.0.0.9","preferredTransport":"JSONRPC","protocolVersion":"0.3"}`)
		for _, write := range [][3]string{
			{http.MethodPost, "/v3/admin/ai/mcp", server("1")},
			{http.MethodPut, "/v3/admin/ai/mcp", server("2")},
			{http.MethodDelete, "/v3/admin/ai/mcp", "mcpName=weather&version=1"},
			{http.MethodDelete, "/v3/admin/ai/mcp", "mcpName=weather"},
			{http.MethodPost, "/v3/admin/ai/a2a", "agentCard=" + card},
			{http.MethodPost, "/v1/cs/configs", "dataId=own.txt&group=agent&appName=own&content=a"},
		} {
			c.Leader().Must(t, write[0], "/nacos"+write[1], write[2])
			c.pass(time.Second)
		}
		listed(c, target, "config own.txt published; agent plan 9 created; mcp weather deleted; mcp weather updated; mcp weather updated; mcp weather created", changeLine)
		listed(c, "/changes?since=2500ms&kind=config", "agent; agent; agent-version", func(l apiv1.Change) string { return l.Group })
	})
}
