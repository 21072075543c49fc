package migrate

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// ai makes a request below /nacos/v3/admin/ai.
func (s side) ai(method, target string) (status int, body string) {
	s.t.Helper()
	req, _ := http.NewRequest(method, s.base+"/nacos/v3/admin/ai/"+target, nil)
	req.Header.Set("Authorization", "Bearer "+s.token)
	resp, err := s.client.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text)
}

func (s side) mustAI(method, route string, pairs ...string) {
	s.t.Helper()
	if status, body := s.ai(method, route+"?"+api.Query(pairs...).Encode()); status != http.StatusOK {
		s.t.Fatal(method, route, pairs, status, body)
	}
}

// release writes a version of the MCP server weather, with tools and a DIRECT endpoint.
func (s side) release(method, version string, port int, more ...string) {
	s.t.Helper()
	const id = "11111111-2222-3333-4444-555555555555"
	s.mustAI(method, "mcp", append(more, "toolSpecification", `{"tools":[{"name":"ask"}]}`,
		"serverSpecification", fmt.Sprintf(`{"id":%q,"name":"weather","protocol":"mcp-sse","version":%q}`, id, version),
		"endpointSpecification", fmt.Sprintf(`{"type":"DIRECT","data":{"address":"127.0.0.1","port":"%d"}}`, port))...)
}

func (s side) releaseCard(method, version string, more ...string) {
	s.t.Helper()
	s.mustAI(method, "a2a", append(more, "agentCard",
		fmt.Sprintf(`{"name":"plan 2","version":%q,"url":"http://a","preferredTransport":"JSONRPC","protocolVersion":"0.3.0"}`, version))...)
}

// usedOfServer is what consumers use of an MCP server.
type usedOfServer struct {
	ID, Name, Version, Protocol, Description string
	LocalServerConfig                        any
	ToolSpec                                 struct{ Tools []any }
	AllVersions                              []struct {
		Version string
		Latest  bool `json:"is_latest"`
	}
	BackendEndpoints []struct {
		Address, Path, Protocol string
		Port                    int
	}
}

func usedOf(t *testing.T, body string) usedOfServer {
	t.Helper()
	var response struct{ Data usedOfServer }
	if err := json.Unmarshal([]byte(body), &response); err != nil {
		t.Fatal(err, body)
	}
	return response.Data
}

// awaitPorts waits for the endpoints of a version of weather.
func (s side) awaitPorts(version, want string) {
	s.t.Helper()
	ports := func() string {
		var all []int
		if status, body := s.ai("GET", "mcp?mcpName=weather&version="+version); status == http.StatusOK {
			for _, e := range usedOf(s.t, body).BackendEndpoints {
				all = append(all, e.Port)
			}
		}
		return fmt.Sprint(all)
	}
	wait.Until(s.t, "ports "+want, func() bool { return ports() == want }, ports)
}

// aiBlockers are the details of the AI resources that block.
func aiBlockers(sh *clitest.Shell, source string) string {
	var details []string
	for _, f := range verdictOf(sh, source).Findings.blocking() {
		if namesAI(f.Name) {
			details = append(details, f.Detail)
		}
	}
	return strings.Join(details, "; ")
}

// recordedAI is what test/migration/ai.py has seen of Nacos. Access has the status of each user's requests.
type recordedAI struct {
	Before recording
	Access map[string]map[string]int
}

func TestRecordedMCPServers_ArriveWholeAndStopBlocking(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var live recordedAI
		readRecording(t, "3.0.3-ai", &live)
		ours, node := startNode(t, withoutLogins)
		ours.publish("own", "1")
		sh, source := ours.shell(t), live.Before.serve(t, asNacos1)+fast
		if got := aiBlockers(sh, source); strings.Count(got, "not in rollcall") != 4 {
			t.Errorf("before the import: %s", got)
		}
		if out := sh.Must("import --configs --dry-run " + source); strings.Contains(out, "ai:") {
			t.Errorf("the preview leaves some behind:\n%s", out)
		}
		if out := sh.Must("import --configs=false " + source); !strings.Contains(out, "Stays in Nacos: ai:mcp/prod/weather (not in rollcall)") {
			t.Errorf("without --configs:\n%s", out)
		}
		out := sh.Must("import --configs " + source)
		if !strings.Contains(out, "rollcall serves 4 of") || strings.Contains(out, "Stays in Nacos") ||
			!strings.Contains(out, "ai:mcp/public/weather (a query without a version gets 3.0.0-rc1 in Nacos, and the latest, 2.0.0, in rollcall)") {
			t.Errorf("with --configs:\n%s", out)
		}
		compared := 0
		for uri, theirs := range live.Before {
			if query, found := strings.CutPrefix(uri, "/nacos/v3/admin/ai/mcp?"); found {
				_, body := ours.ai("GET", "mcp?"+query)
				if got, want := usedOf(t, body), usedOf(t, theirs.Body); want.ID == "" || !reflect.DeepEqual(got, want) {
					t.Errorf("%s: %+v, want %+v", query, got, want)
				}
				compared++
			}
		}
		direct := node.Node.State().Service(registry.NewServiceKey("prod", directGroup, "weather::1.0.0"))
		if _, marked := direct.Metadata.Get("__nacos.ai.mcp.service__"); compared != 6 || !marked || direct.Clusters[0].Checker.Type != registry.CheckNone {
			t.Errorf("%d versions; the service of a DIRECT endpoint is %+v", compared, direct)
		}
		sh.Must("compare --switch-off " + source)
	})
}

func TestRecordedMCPServers_PermissionsKeepTheirMeaning(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var live recordedAI
		readRecording(t, "3.0.3-ai", &live)
		_, ours, sh := startGuarded(t)
		if out := sh.Must("import --configs --accounts " + live.Before.serve(t, asNacos1) + fast); !strings.Contains(out, "rollcall serves 4 of") {
			t.Error(out)
		}
		seen := map[bool]int{}
		for user, statuses := range live.Access {
			client := ours.as(user, user+"-secret")
			for request, status := range statuses {
				want := status != http.StatusForbidden
				if seen[want]++; client.token == "" || client.may(request) != want {
					t.Errorf("%s, %s: Nacos responded %d, and rollcall allows it: %t", user, request, status, !want)
				}
			}
		}
		if len(seen) != 2 {
			t.Errorf("allowed and refused: %v", seen)
		}
	})
}

func TestSwitchOff_BlocksOnWhatClientsWouldMiss(t *testing.T) {
	const tools = "/cs/configs?group=mcp-tools&dataId=11111111-2222-3333-4444-555555555555-%s-mcp-tools.json"
	for want, change := range map[string]func(theirs, ours side){
		"": func(_, ours side) { // providers that have moved
			ours.release("PUT", "3", 8003)
			ours.releaseCard("PUT", "3", "setAsLatest", "true")
		},
		"not in rollcall":                                    func(_, ours side) { ours.mustAI("DELETE", "a2a", "agentName", "plan 2") },
		"version 3 is not in rollcall":                       func(theirs, _ side) { theirs.releaseCard("PUT", "3") },
		"the latest version is 1 in Nacos and 2 in rollcall": func(theirs, _ side) { theirs.release("PUT", "1", 8001) },
		"a key of version 1 is missing or damaged":           func(_, ours side) { ours.must("DELETE", fmt.Sprintf(tools, "1")) },
		"a key of its latest version is missing or damaged":  func(_, ours side) { ours.must("DELETE", fmt.Sprintf(tools, "2")) },
		"version 1 has no endpoint in rollcall": func(_, ours side) {
			ours.must("DELETE", "/ns/instance?ephemeral=false&ip=127.0.0.1&port=8001&serviceName="+url.QueryEscape("mcp-endpoints@@weather::1"))
		},
		"the name has the id 1111": func(_, ours side) {
			ours.mustAI("DELETE", "mcp", "mcpName", "weather")
			ours.mustAI("POST", "mcp", "serverSpecification", `{"name":"weather","protocol":"stdio","version":"2"}`)
		},
	} {
		t.Run(want, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t)
				theirs.release("POST", "1", 8001)
				theirs.release("PUT", "2", 8002)
				theirs.releaseCard("POST", "1")
				theirs.releaseCard("PUT", "2")
				sh, source := ours.shell(t), sourceURL(theirs.front(asNacos3))+fast
				if out := sh.Must("import --configs " + source); !strings.Contains(out, "rollcall serves 2 of") {
					t.Fatal(out)
				}
				change(theirs, ours)
				if got := aiBlockers(sh, source); !strings.HasPrefix(got, want) || strings.Contains(got, ";") || want == "" && got != "" {
					t.Fatalf("blocked by %q", got)
				}
				if want == "" {
					sh.Must("compare --switch-off " + source)
					sh.Fails("import --keep ai:* "+source, cli.ExitNotFound, "no difference to settle")
				} else if sh.Must("import --keep ai:* " + source); aiBlockers(sh, source) != "" {
					t.Error("blocked after --keep")
				}
			})
		})
	}
}

func TestSwitchOff_AnAgentInTablesBlocksAlthoughItsOldKeysAreServed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.releaseCard("POST", "1")
		tables := responding("/ai/agents/list", http.StatusOK, `{"code":0,"data":{"totalCount":1,"pageItems":[{"agentName":"plan 2"}]}}`)
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool { return tables(w, r) || asNacos3(w, r) })) + fast
		sh := ours.shell(t)
		if out := sh.Must("import --configs --dry-run " + source); !strings.Contains(out, "Stays in Nacos: ai:agent/public/plan 2") {
			t.Error(out)
		}
		sh.Must("import --configs " + source)
		ours.mustAI("GET", "a2a", "agentName", "plan 2")
		if got := aiBlockers(sh, source); !strings.Contains(got, "in tables") {
			t.Errorf("blocked by %q", got)
		}
	})
}

func TestSwitchOff_AsksRollcallUnderTheContextPathOfTheSource(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t, func(o *server.Options) { o.ContextPath = "/registry" })
		theirs.release("POST", "1", 8001)
		front := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			r.URL.Path = strings.Replace(r.URL.Path, "/registry/", "/nacos/", 1)
			return asNacos3(w, r)
		}))
		sh := ours.shell(t)
		sh.Must("import --configs " + front + "/registry" + fast)
		sh.Must("compare --switch-off " + front + "/registry" + fast)
		sh.Fails("compare --switch-off "+front+fast, cli.ExitFailure, "no AI routes under the context path /nacos")
	})
}

func TestFollow_CopiesNewVersionsWithTheirDirectEndpoints(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.release("POST", "1", 8001)
		sh, source := ours.shell(t), sourceURL(theirs.front(asNacos3))+fast
		sh.Must("import --configs " + source)
		ours.release("PUT", "1", 9001) // the bridge must not bring 8001 back
		ours.instance("POST", "own&ephemeral=false", "127.0.0.7", "")
		theirs.instance("POST", "db&ephemeral=false", "127.0.0.8", "")

		bridge := sh.Start("import --configs --follow --skip-copy " + source)
		theirs.release("PUT", "2", 8002)
		ours.awaitPorts("2", "[8002]")
		theirs.release("PUT", "2", 8003)
		bridge.Await("deleted instance public/mcp-endpoints@@weather::2 127.0.0.1:8002")
		ours.awaitPorts("", "[8003]")
		ours.awaitPorts("1", "[9001]")
		r := bridge.Interrupt()
		others := slices.ContainsFunc([]string{"@@own", "@@db", "weather::1"}, func(name string) bool { return strings.Contains(r.Stdout, name) })
		if others || strings.Contains(r.Stderr, "Cannot") || !strings.Contains(r.Stdout, "copied cluster public/mcp-endpoints@@weather::2 DEFAULT") {
			t.Errorf("%+v", r)
		}
	})
}

func TestImport_ANameThatWasReleasedOnBothSides(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.release("POST", "1", 8001)
		ours.mustAI("POST", "mcp", "serverSpecification", `{"name":"weather","protocol":"mcp-sse","version":"1"}`,
			"endpointSpecification", `{"type":"DIRECT","data":{"address":"127.0.0.1","port":"9001"}}`)
		_, body := ours.ai("GET", "mcp?mcpName=weather")
		sh, source := ours.shell(t), sourceURL(theirs.front(asNacos3))+fast
		if out := sh.Must("import --configs --dry-run " + source); !strings.Contains(out, "with the versions 1,") || !strings.Contains(out, "mcpId=ID") {
			t.Errorf("the preview does not warn:\n%s", out)
		}
		sh.Exec("import --configs " + source)
		bridge := sh.Start("import --configs --follow --skip-copy " + source)
		theirs.release("PUT", "2", 8002)
		bridge.Await("copied instance public/mcp-endpoints@@weather::2")
		bridge.Interrupt()
		ours.awaitPorts("1", "[8001 9001]") // Nacos has never had 9001, so it has not replaced it

		ours.mustAI("DELETE", "mcp", "mcpId", usedOf(t, body).ID)
		sh.Must("import --configs " + source)
		ours.awaitPorts("1", "[8001]")
		sh.Must("compare --switch-off " + source)
	})
}
