//go:build upgrade

package e2e

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The test asks n1 for what only n2 and n3 know. They run the other version, and one of them leads.
// No client can tell whether these topics were answered: silent, renewed, leader, past-index and address hints.
// A node of 1.4.0 also passes under a leader that lacks the topic of quotas, because it then changes the quota itself.
func TestUpgrade_NodesAnswerTheQuestionsOfTheOtherVersion(t *testing.T) {
	if !long() {
		t.Skip("needs ROLLCALL_E2E=long")
	}
	for name, versions := range map[string][2]string{"new asks old": {binary, *previous}, "old asks new": {*previous, binary}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := startMixed(t, versions[0], versions[1])
			m.askAboutRestoresAndLevels()
			m.askAboutHealth()
			m.askAboutClients()
			m.askAboutSettings()
			m.askAboutWebhooks()
			m.askAboutSessions()
			m.askAboutDepartures()
		})
	}
}

type mixed struct {
	t          *testing.T
	c          *nodes.Cluster
	n1, n2, n3 *nodes.Node
}

const mixedSessionTTL = 10 * time.Second

// startMixed gives each node a webhook of its own name. The receiver accepts only test messages.
func startMixed(t *testing.T, asking, answering string) mixed {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); !bytes.Contains(body, []byte(`.test"`)) {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	t.Cleanup(receiver.Close)
	c := nodes.New(t, binary, 3, unhurried...)
	c.AddArgs("--session-ttl", mixedSessionTTL.String(), "--push-addr=127.0.0.1:0")
	write := func(name, content string) string {
		path := filepath.Join(c.Root(), name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, n := range c.Nodes() {
		const form = "webhooks: [{name: %s, format: standard, events: config, url-file: %s, secret-file: %s}]\n"
		settings := fmt.Sprintf(form, n.ID, write("url", receiver.URL), write("key", hookKey))
		if n.ID == "n3" {
			settings += "links: [{name: far, servers: ['" + receiver.URL + "'], lend: [lent]}]"
		}
		n.GRPC = c.FreeAddress()
		n.Command = []string{answering, "--grpc-addr", n.GRPC, "--config", write(n.ID+".yaml", settings)}
	}
	m := mixed{t, c, c.Nodes()[0], c.Nodes()[1], c.Nodes()[2]}
	m.n1.Command[0] = asking
	m.n2.Command = append(m.n2.Command, "--state-budget=77MiB")
	m.n3.Command = append(m.n3.Command, "--state-budget=off") // so that its room cannot be guessed
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	if c.Leader() != m.n3 {
		m.expect("members", m.n1, "POST /members/transfer-leader?id=n3", `"id":"n3"`)
	}
	return m
}

// expect repeats a request, "METHOD PATH [BODY]", until its response is a 200 that matches all patterns. A pattern that
// begins with ! must not match. A path is one of /api/v1 unless it begins with /nacos.
func (m mixed) expect(topic string, n *nodes.Node, request string, patterns ...string) (response string) {
	m.t.Helper()
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	var a nodes.Answer
	var err error
	differs := func(pattern string) bool {
		pattern, unwanted := strings.CutPrefix(pattern, "!")
		return regexp.MustCompile(pattern).MatchString(a.Body) == unwanted
	}
	for deadline := time.Now().Add(wait.Patience); time.Now().Before(deadline); pass(200 * time.Millisecond) {
		if strings.HasPrefix(path, "/nacos") {
			a, err = n.SendRaw(m.t.Context(), method, "http://"+n.HTTP+path, body)
		} else {
			a, err = n.Native(m.t.Context(), method, path, body)
		}
		if err == nil && a.Status == http.StatusOK && !slices.ContainsFunc(patterns, differs) {
			return a.Body
		}
	}
	m.t.Errorf("%s: %s on %s gives %d %s %v, want %q", topic, request, n.ID, a.Status, a.Body, err, patterns)
	return ""
}

// prepare is expect for a request that only sets the scene.
func (m mixed) prepare(n *nodes.Node, request string) {
	m.t.Helper()
	m.expect("preparation", n, request)
}

func (m mixed) askAboutRestoresAndLevels() {
	m.expect("level", m.n1, "GET /status", fmt.Sprintf(`"featureLevel":%d\b`, *previousLevel), `"leader":"n3"`)
	file, err := m.n1.Backup(m.t.Context())
	if err != nil {
		m.t.Fatal(err)
	}
	a, err := m.n1.Restore(m.t.Context(), file)
	if err != nil || a.Status != http.StatusOK || strings.Contains(a.Body, "memoryUnknown") || strings.Contains(a.Body, `"index":0`) {
		m.t.Errorf("state room: a restore gives %d %s %v", a.Status, a.Body, err)
	}
}

// askAboutHealth makes n2 the leader, which then has leases that it has never heard of.
func (m mixed) askAboutHealth() {
	beating := nodes.Instance{Service: "beating", IP: "127.0.0.1", Port: 1}.Lasting()
	m.n1.MustRegister(beating, nodes.Instance{Service: "quiet", IP: "127.0.0.1", Port: 1}.Lasting())
	pass(1100 * time.Millisecond) // a younger registration counts as a heartbeat
	m.expect("members", m.n1, "POST /members/transfer-leader?id=n2", `"id":"n2"`)
	m.c.Until("a heartbeat", func() bool { return m.n2.Beat(m.t.Context(), beating) })
	m.expect("last beats", m.n1, "GET /instances?service=beating", `"lastBeat"`)
	m.expect("unheard leases", m.n1, "GET /instances?service=quiet", `"timeLeft"`, `!"lastBeat"`)

	_, port, _ := net.SplitHostPort(m.n3.HTTP)
	m.prepare(m.n1, `PUT /instance?service=probed&ip=127.0.0.1&port=`+port+` {"ephemeral":false}`)
	m.expect("last probes", m.n1, "GET /instances?service=probed", `"probe":\{[^}]*"target":"`+m.n3.HTTP)
	m.expect("probe times", m.n1, "GET /nacos/v1/ns/catalog/rt/service?serviceName=DEFAULT_GROUP@@probed", `"checkRTBest":\d{1,4},`)
}

func (m mixed) askAboutClients() {
	m.prepare(m.n2, "POST /nacos/v1/cs/configs dataId=cart.yaml&group=shop&content=1")
	m.expect("audit", m.n1, "GET /audit?action=config", `cart\.yaml`, `!"unanswered"`)

	client := grpcclient.Dial(m.t, m.n2.GRPC)
	client.SetUp(grpcclient.JavaSetup)
	client.Subscribe("beating", "")
	m.expect("roster", m.n1, "GET /clients", `"node":"n2"`)
	m.expect("consumers", m.n1, "GET /subscribers/wait?service=beating&timeout=1s", `"done":true`, `"current":1\b`)
	m.expect("clients", m.n1, "GET /graph?service=beating", `"dependents":\[\{`)
	m.prepare(m.n2, "POST /clients/rebalance?force=true")
	m.expect("rebalance", m.n1, "GET /clients/rebalance", `"id":"n2-`)

	listener := grpcclient.Dial(m.t, m.n2.GRPC)
	listener.SetUp(grpcclient.ConfigSetup(nil))
	listener.ListenConfigs(grpcclient.Config{Group: "shop", DataID: "cart.yml"}.Holding(""))
	m.expect("config-listeners", m.n1, "GET /config/rollout?group=shop&dataId=cart.yml", `"node":"n2"`, `!"unanswered"`)
	m.expect("mistakes", m.n1, "GET /mistakes?group=shop&dataId=cart.yaml", `cart\.yml`)

	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		m.t.Fatal(err)
	}
	defer socket.Close()
	_, port, _ := net.SplitHostPort(socket.LocalAddr().String())
	list := "http://" + m.n2.HTTP + nodes.NS + "/instance/list?serviceName=quiet&clientIP=127.0.0.1&udpPort=" + port
	if _, err := harness.Send(m.t.Context(), http.DefaultClient, http.MethodGet, list, "", "User-Agent", "Nacos-Java-Client:v1.4.1", "Connection", "close"); err != nil {
		m.t.Fatal(err)
	}
	m.expect("push", m.n1, "GET /nacos/v1/ns/service/subscribers?serviceName=quiet", port)
}

func (m mixed) askAboutSettings() {
	m.expect("node status", m.n1, "GET /cluster", `"id":"n2","clusterId"`, `"id":"n3","clusterId"`)
	m.expect("diagnostics", m.n1, "GET /diagnostics", `"id":"n2","version":"\w`)
	m.expect("diagnostics", m.n1, "GET /verification", `"equal":true`, `"id":"n2","digest":"\w`)
	m.expect("state budget", m.n1, "GET /budget", `"node":"n2"`, strconv.Itoa(77<<20))
	m.expect("sign-in", m.n1, "GET /sign-in/checks", `"node":"n2"`, `"node":"n3"`)
	m.expect("signing key", m.n1, "GET /signing-key", m.openMembers(), `!"unreachable"`)
	m.expect("links", m.n1, "GET /links/check", `"links":\["far"\]`, `!"unanswered"`)
	m.expect("change quota", m.n1, `PATCH /quota?namespace=dev {"instances":7}`, `"changed":true`)
	m.expect("change quota", m.n1, `PATCH /quota?namespace=dev {"services":5}`, `"changed":true`)
	m.expect("change quota", m.n1, "GET /quotas", `"instances":7,"services":5`)
}

// openMembers matches the list of the members that give anybody a backup, as only 1.4.0 does.
func (m mixed) openMembers() string {
	if m.n1.Command[0] == *previous {
		return `"open":\["n1"\]`
	}
	return `"open":\["n2","n3"\]`
}

func (m mixed) askAboutWebhooks() {
	m.expect("webhook names", m.n2, "GET /webhooks", "in the settings of n1, but not of the leader n2")
	m.expect("webhook test", m.n1, "POST /webhook/test?name=n2", `"node":"n2"`, `"accepted":true`)
	status := m.expect("webhook status", m.n1, "GET /webhooks", `"node":"n2"`, `"refused":\{"id"`)
	if refused := regexp.MustCompile(`"refused":\{"id":"([^"]+)"`).FindStringSubmatch(status); refused != nil {
		m.expect("webhook skip", m.n1, "POST /webhook/skip?name=n2&id="+refused[1], refused[1])
	}
}

func (m mixed) askAboutSessions() {
	provider := grpcclient.Dial(m.t, m.n1.GRPC)
	provider.SetUp(grpcclient.JavaSetup)
	provider.Register("held", "127.0.0.1")
	pass(mixedSessionTTL + 3*time.Second)
	m.expect("sessions.renew", m.n1, "GET /instances?service=held", `"healthy":true`)
}

// askAboutDepartures kills the leader. n1 starts an early election only if n3 tells it that it has lost the leader too.
func (m mixed) askAboutDepartures() {
	m.n2.Kill()
	m.c.Leader()
	if elections, err := m.n1.Metric("rollcall_raft_failovers_total"); err != nil || elections == 0 {
		m.t.Errorf("failover: n1 has started no early election: %v", err)
	}
	m.n2.Start()
	m.c.WaitReady(m.c.Nodes()...)
	m.prepare(m.n1, "POST /members/remove?id=n3&dryRun=true")
	began := time.Now()
	m.prepare(m.n1, "POST /members/remove?id=n3")
	if took := time.Since(began); took < 5*time.Second {
		m.t.Errorf("hand over: the removal took %v, so n1 has not waited for a handover", took)
	}
}
