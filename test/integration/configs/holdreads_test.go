package configs

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// cannotRead checks that each route sends a client to its copy.
func (s survivors) cannotRead(dataID string) {
	s.t.Helper()
	const advice = "rollcall configs hold"
	v3Key := "?groupName=" + s.group + "&dataId=" + dataID
	for _, target := range []string{v1 + s.key(dataID), v1 + s.key(dataID) + "&show=all", v2 + s.key(dataID), v3Client + v3Key, v3Admin + v3Key} {
		s.get(target).has(503, advice)
	}
	if code, body := s.grpc.Code("ConfigQueryRequest", s.named(dataID).With(nil)); code != 400 {
		s.t.Errorf("gRPC does not send the client to its copy: %v", body)
	}
}

func TestHold_CoversReadsAtEveryNodeOnceAListenHasReturned(t *testing.T) {
	for protocol, listen := range map[string]func(survivors){
		"HTTP": func(s survivors) { s.with(noWait).poll(s.line("db", "last copy")).is(200, "") },
		"gRPC": func(s survivors) { s.grpc.ListenConfigs(s.named("db").Holding("last copy")) },
	} {
		t.Run(protocol, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c := start(t, 3, nil)
				reader := survive(t, c.Followers()[1], c.Followers()[1])
				reader.lacks("new")
				listen(survive(t, c.Followers()[0], c.Followers()[0]))
				reader.cannotRead("db")
				reader.cannotRead("other")

				reader.put("other", "1")
				reader.holds("other", "1")
				reader.delete(v1+reader.key("other")).is(200, "true")
				reader.lacks("other")
				reader.native("GET", "/config"+reader.nativeKey("db"), "").has(404, "")

				reader.native("DELETE", "/configs/hold", "").has(200, "")
				reader.lacks("db")
			})
		})
	}
}

func TestHold_FromBeforeTheUpgradeLeavesReadsAlone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		level := uint32(command.LevelHeldReads - 1)
		c := start(t, 1, func(o *server.Options) { o.MaxFeatureLevel = level })
		m := c.Leader()
		s := survive(t, m, m)
		s.keepTheirCopies()
		s.lacks("other")

		m.Stop()
		level = command.LevelHeldReads
		m.Start()
		c.WaitReady()
		c.Until("the new level", func() bool { return m.Node.State().FeatureLevel() == level })
		s = survive(t, m, m)
		s.keepTheirCopies()
		s.lacks("other")
		s.hold().shows("set", "true", "protection", "listeners")
	})
}

func TestHold_IsNotPreventedByGeneratedKeys(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		s := survive(t, m, m)
		s.in("mapping").put("com.example.Greeter", "greeter")
		s.in("dubbo").put("com.example.Greeter:::provider:greeter", "{}")
		s.in(strings.Repeat("0f", 16)).put("greeter", "{}")
		s.in("mcp-server-versions").put("1-mcp-versions.json", "{}")
		s.lacks("new")
		s.keepTheirCopies()
		s.cannotRead("db")

		// A provider that found itself in its copy of a mapping would not publish it.
		s.in("mapping").lacks("com.example.Orders")
		s.in("mapping").read("routes.yaml").has(503, "")
	})
}

func TestHold_FuzzyWatchesHearOfNoDeletionWithoutHistory(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, nil).Leader()
		s := survive(t, m, m)
		s.with(noWait).poll(s.line("db", "last copy")).is(200, "")
		nameOf := func(dataID string) string { return dataID + "+" + s.group + "+public" }
		s.grpc.Call("ConfigFuzzyWatchRequest", grpcclient.Object{"groupKeyPattern": "public>>" + s.group + ">>*", "watchType": "WATCH",
			"receivedGroupKeys": []string{nameOf("db")}})
		s.put("other", "1")
		s.grpc.Push("ConfigFuzzyWatchSyncRequest")
		hearsOfDeletion := func(dataID string) {
			t.Helper()
			change := s.grpc.Push("ConfigFuzzyWatchChangeNotifyRequest")
			if change["changeType"] != "DELETE_CONFIG" || change["groupKey"] != nameOf(dataID) {
				t.Fatalf("it hears %v, want the deletion of %s", change, dataID)
			}
		}
		s.delete(v1+s.key("other")).is(200, "true")
		hearsOfDeletion("other")
		s.native("DELETE", "/configs/hold", "").has(200, "")
		hearsOfDeletion("db")
	})
}

// refusedListens report a content of db without a valid login. "" stands for none.
var refusedListens = map[string]func(s survivors, content string){
	"HTTP": func(s survivors, content string) {
		// The key comes after more than a refusal usually reads.
		var lines strings.Builder
		for i := range 200 {
			fmt.Fprintf(&lines, "optional-%d\x02%s\x02\x01", i, s.group)
		}
		if content != "" {
			lines.WriteString(s.line("db", content))
		}
		s.do("POST", v1+"/listener?accessToken=old", "Listening-Configs="+url.QueryEscape(lines.String())).has(403, "")
	},
	"gRPC": func(s survivors, content string) {
		listen := grpcclient.Object{"listen": true, "configListenContexts": []grpcclient.Object{s.named("db").Holding(content)}}
		if code, body := s.grpc.Code("ConfigBatchListenRequest", listen); code != 403 {
			s.t.Fatalf("the listen is not refused: %v", body)
		}
	},
}

func TestHold_ARefusedListenerIsASignOnlyWithAContent(t *testing.T) {
	for protocol, listen := range refusedListens {
		t.Run(protocol, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				team := startTeam(t, 3, nil)
				follower := team.nodes.Followers()[0]
				s := survive(t, follower, follower)
				listen(s, "")
				team.admin.lacks("db")
				team.admin.hold().shows("set", "false")

				listen(s, "last copy")
				team.admin.read("db").has(503, "rollcall configs hold")
				team.admin.hold().shows("copies.0.dataId", "db", "stops.0.name", "refused-client").has(200, `"refused":["`)
			})
		})
	}
}

func TestHold_ARefusedListenerIsNoSignInAClusterInUse(t *testing.T) {
	for protocol, listen := range refusedListens {
		t.Run(protocol, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				team := startTeam(t, 1, nil)
				team.admin.put("other", "1")
				listen(survive(t, team.nodes.Leader(), team.nodes.Leader()), "stale")
				team.admin.lacks("db")
				team.admin.hold().is(200, `{"set":false,"copies":[]}`+"\n")
			})
		})
	}
}

func TestHold_FromTheStartTakesPublishes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := start(t, 3, func(o *server.Options) { o.ProtectNewCluster = true })
		s := survive(t, c.Followers()[0], c.Followers()[1])
		s.cannotRead("db")
		s.put("other", "1")
		s.holds("other", "1")
		s.cannotRead("db")
		s.native("GET", "/status", "").shows("protection", "reads")
		s.keepTheirCopies()
		s.areToldAfter(func() { s.native("DELETE", "/configs/hold", "").has(200, "") })
		s.lacks("db")
	})
}

// The restart stands for the replacement of a container, which in an upgrade also lets the level rise.
func TestHold_ANodeThatJoinsAnOlderClusterDoesNotBeginIt(t *testing.T) {
	for _, level := range []uint32{command.LevelHeldReads - 1, command.LevelHeldReads} {
		memnet.Test(t, func(t *testing.T) {
			replaced := false
			c := start(t, 1, func(o *server.Options) {
				cluster.Idle(o)
				o.ProtectNewCluster = replaced
				if !replaced {
					o.MaxFeatureLevel = level
				}
			})
			time.Sleep(11 * time.Minute)
			replaced = true
			m := c.Leader()
			m.Stop()
			m.Start()
			c.Until("the new level", func() bool { return m.Node.State().FeatureLevel() >= command.LevelHeldReads })
			time.Sleep(time.Second)
			survive(t, m, m).lacks("db")
		})
	}
}
