package clitest_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var (
	// Namespace nI has its instances in 127.I.0.0/16, so an address tells where a list comes from.
	randomNamespaces = []string{"n1", "n2", "n3"}
	randomServices   = []string{"pay", "tax"}
	verdictsInOrder  = []string{apiv1.VerdictServes, apiv1.VerdictFailover, apiv1.VerdictBelowMinimum, apiv1.VerdictOutage}
)

// dice make random fleets and manifests.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool            { return d.IntN(n) == 0 }
func (d dice) pick(words ...string) string { return words[d.IntN(len(words))] }

// host is one of the three in a service. The first is in cluster X.
type host struct{ namespace, service, cluster, ip string }

func allHosts() (hosts []host) {
	for _, namespace := range randomNamespaces {
		for _, service := range randomServices {
			for i, cluster := range []string{"X", "Y", "Y"} {
				hosts = append(hosts, host{namespace, service, cluster, fmt.Sprintf("127.%s.0.%d", namespace[1:], i+1)})
			}
		}
	}
	return hosts
}

// shuffleFleet starts and stops ephemeral instances on port 80.
func (d dice) shuffleFleet(t *testing.T, node *cluster.Member) {
	for _, h := range allHosts() {
		key := fmt.Sprintf("namespaceId=%s&serviceName=%s&clusterName=%s&ip=%s&port=80", h.namespace, h.service, h.cluster, h.ip)
		switch d.IntN(6) {
		case 0:
			node.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", key)
		case 1, 2:
			node.Must(t, http.MethodPost, "/nacos/v1/ns/instance",
				key+"&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=900000,zone="+d.pick("a", "b"))
		}
	}
}

func (d dice) manifest() string {
	sections := map[string][]string{}
	add := func(section, format string, args ...any) {
		sections[section] = append(sections[section], "{"+fmt.Sprintf(format, args...)+"}")
	}
	for _, h := range allHosts() {
		key := fmt.Sprintf("namespace: %s, service: %s, cluster: %s, ip: %s", h.namespace, h.service, h.cluster, h.ip)
		if d.oneIn(5) {
			add("instances", "%s, port: 81, %s", key, d.pick("enabled: false", "weight: 0", "metadata: {zone: a}", "metadata: {zone: b}"))
		}
		if d.oneIn(10) {
			add("overrides", "%s, port: %s, %s", key, d.pick("80", "80", "81"), d.pick("enabled: false", "enabled: true", "weight: 0", "metadata: {zone: a}"))
		}
		if h.cluster == "X" && d.oneIn(5) {
			add("services", "namespace: %s, service: %s, minInstances: %s", h.namespace, h.service, d.pick("none", "none", "0", "2", "3"))
		}
	}
	for _, namespace := range randomNamespaces {
		for _, term := range []string{"metadata.zone=a", "metadata.zone!=a", "cluster=X", "network!=127." + namespace[1:] + ".0.2", "all"} {
			if d.oneIn(10) {
				add("standingDrains", "namespace: %s, select: [%q]%s", namespace, term, d.pick("", ", service: pay"))
			}
		}
		others := slices.DeleteFunc(slices.Clone(randomNamespaces), func(id string) bool { return id == namespace })
		d.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
		if !d.oneIn(3) {
			add("fallbacks", "namespace: %s, sources: [%s]%s", namespace, strings.Join(others[:1+d.IntN(2)], ", "), d.pick("", "", ", group: DEFAULT_GROUP"))
		}
	}
	text := manifestHeader
	for _, section := range []string{"services", "instances", "overrides", "standingDrains", "fallbacks"} {
		if !d.oneIn(3) {
			text += section + ": [" + strings.Join(sections[section], ", ") + "]\n"
		}
	}
	return text
}

// asker is a consumer, and list what it gets.
type (
	asker struct{ namespace, service, clusters string }
	list  struct {
		serving, missing int
		source           string
	}
)

func (l list) verdict() string {
	switch {
	case l.serving == 0:
		return apiv1.VerdictOutage
	case l.missing > 0:
		return apiv1.VerdictBelowMinimum
	case l.source != "":
		return apiv1.VerdictFailover
	}
	return apiv1.VerdictServes
}

// witness keeps the plan of an apply, and what consumers get before it and after each of its writes.
type witness struct {
	t    *testing.T
	node *cluster.Member
	// other is the linked site, if there is one.
	other *cluster.Member

	mu    sync.Mutex
	plan  apiv1.DrainPlan
	lists []map[asker]list
}

func (w *witness) get(target string, into any) {
	response, err := w.node.Call(http.MethodGet, target, "")
	if err == nil && response.Status == http.StatusOK {
		err = json.Unmarshal([]byte(response.Body), into)
	}
	if err != nil {
		w.t.Errorf("%s: %v", target, err)
	}
}

func (w *witness) poll(a asker) (l list) {
	var response struct {
		Hosts []struct {
			IP      string
			Healthy bool
			Weight  float64
		}
	}
	w.get(fmt.Sprintf("/nacos/v1/ns/instance/list?namespaceId=%s&serviceName=%s&clusters=%s", a.namespace, a.service, a.clusters), &response)
	for _, h := range response.Hosts {
		if h.Healthy && h.Weight > 0 {
			l.serving++
			l.source = strings.TrimPrefix("n"+h.IP[4:5], a.namespace)
		}
	}
	return l
}

func (w *witness) look() {
	lists := map[asker]list{}
	for _, namespace := range randomNamespaces {
		for _, service := range randomServices {
			lists[asker{namespace, service, ""}] = w.poll(asker{namespace, service, ""})
			lists[asker{namespace, service, "X"}] = w.poll(asker{namespace, service, "X"})
		}
	}
	var services apiv1.Page[apiv1.Service]
	w.get("/api/v1/services", &services)
	for _, s := range services.Items {
		if a := (asker{s.Namespace, s.Service, ""}); s.MinInstances != nil {
			l := lists[a]
			l.missing = max(*s.MinInstances-l.serving, 0)
			lists[a] = l
		}
	}
	w.lists = append(w.lists, lists)
}

func (w *witness) handle(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	response := pass()
	if r.URL.Path == "/api/v1/plan" {
		if err := json.Unmarshal(response.Body.Bytes(), &w.plan); err != nil {
			w.t.Error(err)
		}
	} else if r.Method != http.MethodGet {
		w.look()
	}
	return response.Code, response.Body.String()
}

// watch runs a command.
func (w *witness) watch(s *clitest.Shell, line string) clitest.Result {
	w.mu.Lock()
	w.plan = apiv1.DrainPlan{}
	w.lists = nil
	w.look()
	w.mu.Unlock()
	result := s.Exec(line)
	w.mu.Lock() // orders the handler's writes before the caller's reads
	defer w.mu.Unlock()
	return result
}

// suffered is the worst that a consumer has got and did not have before, or "".
func (w *witness) suffered(a asker) string {
	before, worst := w.lists[0][a], ""
	for _, lists := range w.lists {
		harm := ""
		switch now := lists[a]; {
		case before.serving == 0:
		case now.serving == 0:
			harm = apiv1.VerdictOutage
		case now.missing > before.missing:
			harm = apiv1.VerdictBelowMinimum
		case now.source != "" && now.source != before.source:
			harm = apiv1.VerdictFailover
		}
		if slices.Index(verdictsInOrder, harm) > slices.Index(verdictsInOrder, worst) {
			worst = harm
		}
	}
	return worst
}

// check compares the plan with what has happened, and returns the harm that consumers have suffered.
func (w *witness) check(about string) (harms []string) {
	planned := map[asker]apiv1.ServiceVerdict{}
	for _, v := range w.plan.Verdicts {
		planned[asker{v.Namespace, v.Service, v.Clusters}] = v
	}
	for a, before := range w.lists[0] {
		after, suffered := w.lists[len(w.lists)-1][a], w.suffered(a)
		v, judged := planned[a]
		foretold := ""
		if v.Worse {
			foretold = v.Verdict
		}
		if foretold != suffered || judged && (v.Before != before.verdict() || v.After != after.verdict()) {
			w.t.Errorf("%s: %+v had %+v, suffered %q and has %+v, but the plan says %+v", about, a, before, suffered, after, v)
		}
		if judged && !v.Worse && a.clusters == "" && (v.Serving != after.serving || v.Source != after.source) {
			w.t.Errorf("%s: %+v has %+v, but the plan says %+v", about, a, after, v)
		}
		harms = append(harms, suffered)
	}
	return harms
}

func TestApply_TheVerdictIsWhatConsumersGet(t *testing.T) {
	const rounds = 25
	seen := map[string]int{}
	for seed := range uint64(longform.Either(3, 40)) {
		memnet.Test(t, func(t *testing.T) {
			node := cluster.Start(t, 1, nil).Leader()
			s, d, w := clitest.New(t, commands), dice{rand.New(rand.NewPCG(seed, 0))}, &witness{t: t, node: node}
			addr := inFrontOf(t, node.HTTP, w.handle)
			s.Until("undrain --all --addr "+node.HTTP, clitest.Succeeds) // the feature level rises after the start
			node.Must(t, http.MethodPut, "/nacos/v1/ns/operator/switches", "entry=check&value=false")
			for round := range rounds {
				d.shuffleFleet(t, node)
				file := d.manifest()
				about := fmt.Sprintf("seed %d, round %d:\n%s", seed, round, file)
				s.Stdin = file
				r := w.watch(s, "apply -f - --prune --allow other-namespace"+guarded+addr)
				refused := r.Code == cli.ExitFailure && len(w.lists) == 1
				if refused {
					s.Stdin = file
					r = w.watch(s, "apply -f - --prune --allow other-namespace --yes"+anyway+addr)
				}
				if r.Code != cli.ExitOK {
					t.Fatalf("%s%+v", about, r)
				}
				harms := w.check(about)
				if refused != (slices.Contains(harms, apiv1.VerdictOutage) || slices.Contains(harms, apiv1.VerdictBelowMinimum)) {
					t.Errorf("%srefused: %t, but consumers suffered %q", about, refused, harms)
				}
				for _, harm := range harms {
					seen[harm]++
				}
				seen[fmt.Sprint("refused=", refused)]++
			}
		})
	}
	t.Log(seen)
	for _, kind := range []string{apiv1.VerdictFailover, apiv1.VerdictBelowMinimum, apiv1.VerdictOutage, "refused=true", "refused=false"} {
		if seen[kind] == 0 {
			t.Errorf("no round had %s", kind)
		}
	}
}
