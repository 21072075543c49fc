package configs

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// threeNodes is a cluster with a client at each follower.
type threeNodes struct {
	*cluster.Cluster
	first, second client
}

func TestHTTP_ThreeNodes(t *testing.T) {
	scenarios(t, func(t *testing.T) threeNodes {
		nodes := start(t, 3, nil)
		return threeNodes{nodes, newClient(t, nodes.Followers()[0]), newClient(t, nodes.Followers()[1])}
	}, map[string]func(threeNodes){
		"pages of different nodes fit together": func(n threeNodes) { pagesFit(n.first, n.Members()) },
		"batches wake polls on another node":    func(n threeNodes) { batchesWake(n.first, n.second, n.Cluster) },
		"a promoted beta does not go back":      func(n threeNodes) { promoteBeta(n.first, n.second, n.first.on(n.Leader())) },
		"listeners of all nodes are listed":     func(n threeNodes) { listenersAreListed(n.first, n.second) },
	})
}

func pagesFit(c client, nodes []*cluster.Member) {
	var files, want, got []string
	for i := range 120 {
		files, want = append(files, fmt.Sprintf("%s/%03d", c.group, i*53%120), "x"), append(want, fmt.Sprintf("%03d", i))
	}
	c.upload(v1+"?import=true", pack(files...)).shows("data.succCount", "120")
	for i, m := range nodes {
		got = append(got, c.on(m).search(fmt.Sprint("pageSize=50&pageNo=", i+1)).shows("pagesAvailable", "3").at("pageItems.*.dataId"))
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		c.t.Errorf("the pages have %v", got)
	}
}

func batchesWake(listener, writer client, nodes *cluster.Cluster) {
	writer.put("source", "cloned")
	held := ""
	for _, step := range []struct {
		content string
		write   func() response
	}{
		{"imported", func() response { return writer.upload(v1+"?import=true", pack(writer.group+"/a", "imported")) }},
		{"cloned", func() response { return writer.clone("tenant=&policy=OVERWRITE", writer.id("source"), "a") }},
		{"", func() response { return writer.delete(v1 + "?delType=ids&ids=" + writer.id("a")) }},
	} {
		result := listener.park(listener.line("a", held))
		step.write().shows("code", "200")
		result().is(200, listener.changed("a"))
		nodes.Sync()
		for _, m := range nodes.Members() {
			if held = step.content; held == "" {
				listener.on(m).lacks("a")
			} else {
				listener.on(m).holds("a", held)
			}
		}
	}
}

func promoteBeta(reader, publisher, stopper client) {
	reader.put("a", "v1")
	reader.with(forMe).put("a", "v2")
	result := reader.park(reader.line("a", "v2") + reader.line("end", ""))
	publisher.put("a", "v2")
	reader.holds("a", "v2")
	stopper.delete(v1+stopper.key("a&beta=true")).shows("data", "true")
	reader.holds("a", "v2")
	publisher.put("end", "x")
	result().is(200, reader.changed("end"))
	reader.read("a").is(200, "v2").header("isBeta", "")
}

func listenersAreListed(listener, c client) {
	listener.put("a", "1")
	result := listener.park(c.line("a", "1") + c.line("b", "", "dev"))
	byKey := "map[127.0.0.1:" + config.MD5("1") + "]"
	c.get(v1+"/listener"+c.key("a")).shows("lisentersGroupkeyStatus", byKey, "collectStatus", "200")
	c.get(v3Admin+"/listener"+c.key("a")).shows("data.listenersStatus", byKey, "data.queryType", "config")
	c.get("/v1/cs/listener?ip=127.0.0.1").shows("lisentersGroupkeyStatus", "map[a+"+c.group+":"+config.MD5("1")+"]")
	c.get("/v1/cs/listener?ip=127.0.0.1&tenant=dev").has(200, "b+"+c.group+"+dev")
	c.get("/v3/admin/cs/listener?ip=127.0.0.1&all=true").has(200, "b+"+c.group+"+dev").has(200, "a+"+c.group+"+public")
	c.get(v3Console+"/listener/ip?ip=10.0.0.1&all=true").shows("data.listenersStatus", "map[]", "data.queryType", "ip")
	c.put("a", "2")
	result().is(200, c.changed("a"))
}

// saysNothingOf checks every way of asking for a key, at once, since each waits for a read index.
func (c client) saysNothingOf(dataID string) {
	c.t.Helper()
	key := c.key(dataID)
	targets := []string{
		v1 + key, v1 + key + "&show=all", v1 + key + "&beta=true", v1 + key + "&exportV2=true", v1 + "/catalog" + key, v1 + "?export=true&ids=99999",
		v1 + key + "&search=accurate&pageNo=1&pageSize=9", v1History + key + "&search=accurate", v1History + key + "&nid=99999",
		v1History + "/configs?tenant=empty", v2 + key, v3Client + key, v3Admin + key, v3Console + key, v3Admin + "/list" + key,
	}
	responses := make([]response, len(targets))
	var wg sync.WaitGroup
	for i, target := range targets {
		wg.Go(func() { responses[i] = c.get(target) })
	}
	wg.Wait()
	for _, r := range responses {
		r.has(503, "")
	}
}

func TestHTTP_AFollowerThatIsBehindSaysNeitherAbsentNorChanged(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := start(t, 3, nil)
		leader := newClient(t, nodes.Leader())
		behind := leader.on(nodes.Followers()[0])
		leader.put("a", "old")
		nodes.Sync()
		nodes.Link(leader.node, behind.node, cluster.Fault{Drop: true})
		leader.put("a", "new")
		leader.put("created", "x")
		polled := make(chan response, 1)
		go func() { polled <- behind.with(noWait).poll(behind.line("a", "new")) }()
		behind.saysNothingOf("created")
		if r := <-polled; r.Status != 503 { // that of a node which has noticed that it is left behind
			r.is(200, "")
		}
		nodes.Heal()
		nodes.Until("the follower has caught up", func() bool { return behind.read("created").Body == "x" })
		behind.holds("a", "new")
	})
}

func TestHTTP_WithoutAMajorityAndAfterARestart(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := start(t, 3, nil)
		c := newClient(t, nodes.Leader())
		c.put("a", "one")
		c.put("a", "two")
		before := c.history("a")
		others := nodes.Others(c.node)
		for _, m := range others {
			m.Stop()
		}
		c.holds("a", "two")
		stale := make(chan response, 2)
		go func() { stale <- c.search("") }()
		go func() { stale <- c.history("a") }()
		result := c.park(c.line("a", "one"))
		c.saysNothingOf("absent")
		(<-stale).has(200, `"dataId":"a"`)
		(<-stale).has(200, `"dataId":"a"`)
		c.node.Stop()
		result().is(200, "")

		for _, m := range nodes.Members() {
			m.Start()
		}
		nodes.WaitReady()
		c = c.on(nodes.Agreed())
		c.history("a").is(200, before.Body)
		c.put("a", "three")
		ids := strings.Fields(c.history("a").shows("totalCount", "3").at("pageItems.*.id"))
		newest, _ := strconv.Atoi(ids[0])
		if older, _ := strconv.Atoi(ids[1]); newest <= older {
			t.Errorf("ids %v", ids)
		}
	})
}

func TestHTTP_WithoutTheServiceClientsKeepTheirSnapshots(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const reason = "--config-service=false"
		c := newClient(t, cluster.Start(t, 1, func(o *server.Options) { o.NoConfigService = true }).Leader())
		c.saysNothingOf("a")
		c.read("a").has(503, reason)
		c.publish("a", "x").has(503, reason)
		c.delete(v1+c.key("a")).has(503, reason)
		c.upload(v1+"?import=true", pack("g/a", "x")).has(503, reason)
		c.get("/v1/cs/health").has(503, "DOWN")
		c.get("/v1/console/namespaces").shows("data.0.configCount", "0")
		result := c.park(c.line("a", "held"))
		c.node.Stop()
		result().is(200, "")
	})
}
