package configs

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestHTTP_LongPolls(t *testing.T) {
	scenarios(t, oneNode, map[string]func(client){
		"creation and deletion wake, equal content does not": whatWakes,
		"a listener hears its own spelling":                  ownSpelling,
		"no change falls between comparing and waiting":      noChangeIsMissed,
		"the end of a beta wakes":                            betaEndWakes,
		"a poll without a timeout responds in headers":       shortPoll,
		"bad lists": badLists,
		"a client that leaves frees its listener": clientLeaves,
	})
}

func whatWakes(c client) {
	c.put("same", "1")
	result := c.park(c.line("same", "1") + c.line("a", ""))
	c.put("same", "1")
	c.put("other", "1")
	c.put("a", "1")
	result().is(200, c.changed("a"))
	result = c.park(c.line("a", "1"))
	c.delete(v1+c.key("a")).is(200, "true")
	result().is(200, c.changed("a"))
}

func ownSpelling(c client) {
	c.put("a", "1")
	c.with(noWait).poll(c.line("a", "1", "public")).is(200, "")
	c.poll(c.line("a", "", "public")+c.line("a", "", "")).is(200, strings.TrimSpace(c.changed("a", "public"))+c.changed("a"))
	result := c.park(c.line("a", "1", "public"))
	c.put("a", "2")
	result().is(200, c.changed("a", "public"))
}

func noChangeIsMissed(c client) {
	c.put("a", "0")
	for i := range 30 {
		done := make(chan response)
		go func() { done <- c.poll(c.line("a", fmt.Sprint(i))) }()
		c.put("a", fmt.Sprint(i+1))
		(<-done).is(200, c.changed("a"))
	}
}

func betaEndWakes(c client) {
	for _, stop := range []string{v1 + c.key("a&beta=true"), v3Admin + "/beta" + c.key("a"), v3Console + "/beta" + c.key("a")} {
		c.put("a", "v1")
		c.with(forMe).put("a", "v2")
		result := c.park(c.line("a", "v2"))
		c.delete(stop).shows("data", "true")
		result().is(200, c.changed("a"))
		c.holds("a", "v1")
		c.put("a", "v3")
		c.holds("a", "v3")
	}
}

func shortPoll(c client) {
	c.put("a", "1")
	twice := url.QueryEscape(url.QueryEscape(c.line("a", "") + c.line("b", "")))
	c.do("POST", v1+"/listener", "Listening-Configs="+twice).is(200, "").
		header("Probe-Modify-Response", "a:"+c.group+";").header("Probe-Modify-Response-New", strings.TrimSpace(c.changed("a")))
}

func badLists(c client) {
	for lines, text := range map[string]string{
		"": "invalid probeModify", "a\x01": "invalid probeModify", "a\x02b\x02c\x02d\x02e\x01": "invalid probeModify",
		c.line("a b", ""): "Param 'dataId' is illegal", strings.Repeat(c.line("a", ""), 10_001): "at most 10000",
	} {
		c.poll(lines).has(400, text)
	}
	c.with("Long-Pulling-Timeout: soon").poll(c.line("a", "")).has(400, "Long-Pulling-Timeout")
	c.awaitListeners(0)
}

func clientLeaves(c client) {
	ctx, leave := context.WithCancel(c.t.Context())
	defer leave()
	req, _ := http.NewRequestWithContext(ctx, "POST", c.node.HTTP+"/nacos"+v1+"/listener",
		strings.NewReader("Listening-Configs="+url.QueryEscape(c.line("a", ""))))
	req.Header.Set("Long-Pulling-Timeout", "120000")
	left := make(chan error, 1)
	go func() {
		_, err := memnet.Client().Do(req)
		left <- err
	}()
	c.awaitListeners(1)
	leave()
	if err := <-left; err == nil {
		c.t.Fatal("the poll did not wait")
	}
	c.awaitListeners(0)
}

func TestHTTP_LongPollsLeaveConnectionsAndEndWithTheNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, func(o *server.Options) { o.MaxConnections = 20 }).Leader()
		c := newClient(t, m)
		c.put("a", "1")
		m.MustRegister("shop", "10.0.0.1", 80)
		results := make(chan response, 11)
		for range cap(results) {
			go func() { results <- c.poll(c.line("a", "1")) }()
		}
		(<-results).has(503, "limit of 10 long polls")
		if beat, err := m.Beat("shop", "10.0.0.1", 80); err != nil || !strings.Contains(beat.Body, "10200") {
			t.Fatalf("heartbeat: %v, %v", beat, err)
		}
		c.poll(c.line("a", "old")).is(200, c.changed("a"))
		c.get(v1+"/listener"+c.key("a")).has(200, config.MD5("1"))
		m.Stop()
		for range 10 {
			(<-results).is(200, "")
		}
	})
}
