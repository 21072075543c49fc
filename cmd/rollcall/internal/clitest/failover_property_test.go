package clitest_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// shuffleMirror changes what the other site has in n4, and drains some of that in this site.
func (d dice) shuffleMirror(s twoSites) {
	for _, service := range randomServices {
		for i, cluster := range []string{"X", "Y"} {
			key := fmt.Sprintf("namespaceId=n1&serviceName=%s&clusterName=%s&ip=127.4.0.%d&port=80", service, cluster, i+1)
			s.west.Must(s.T, http.MethodPost, "/nacos/v1/ns/instance",
				key+"&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=900000&enabled="+d.pick("true", "true", "false"))
		}
	}
	time.Sleep(2 * time.Second)
	switch d.IntN(4) {
	case 0:
		s.Must("drain --all -n n4 -y" + anyway + d.pick("", " --reason isolation"))
	case 1:
		s.Must("drain --inside 127.4.0.1/32 -n n4 -y" + anyway + d.pick("", " --reason isolation"))
	case 2:
		s.Must("drain --ip 127.4.0.2 -n n4 -y" + anyway)
	}
	if !d.oneIn(5) {
		s.Must("namespaces set n1 -y" + anyway + " --fallback " + d.pick("n4", "n4", "n4,n2", "n3,n4", "unused") + d.pick("", "", " -g DEFAULT_GROUP"))
	}
}

// offered reports whether the other site serves an instance that no standing drain with a reason holds in this one.
func (w *witness) offered(service string) bool {
	var mirrored apiv1.Page[apiv1.Instance]
	w.get("/api/v1/instances?namespace=n4&service="+service, &mirrored)
	there := &witness{t: w.t, node: w.other}
	var own apiv1.Page[apiv1.Instance]
	there.get("/api/v1/instances?namespace=n1&service="+service, &own)
	for i, in := range own.Items {
		if in.Enabled && !slices.ContainsFunc(mirrored.Items[i].HeldBy, func(r apiv1.StandingDrain) bool { return r.Reason != "" }) {
			return true
		}
	}
	return false
}

// removeOwn takes a service's instances away, and returns what two consumers then get.
func (w *witness) removeOwn(namespace, service string) (whole, filtered list) {
	var own apiv1.Page[apiv1.Instance]
	w.get("/api/v1/instances?namespace="+namespace+"&service="+service, &own)
	for _, in := range own.Items {
		w.node.Must(w.t, http.MethodDelete, "/nacos/v1/ns/instance",
			fmt.Sprintf("namespaceId=%s&serviceName=%s&clusterName=%s&ip=%s&port=%d&ephemeral=%t", namespace, service, in.Cluster, in.IP, in.Port, in.Ephemeral))
	}
	w.look()
	lists := w.lists[len(w.lists)-1]
	return lists[asker{namespace, service, ""}], lists[asker{namespace, service, "X"}]
}

func TestFailover_TheAnswerIsWhatConsumersGet(t *testing.T) {
	const rounds = 25
	seen := map[string]int{}
	for seed := range uint64(longform.Either(2, 40)) {
		memnet.Test(t, func(t *testing.T) {
			var s twoSites
			s.Shell, s.east, s.west = clitest.Sites(t, commands, func(o *server.Options) {
				o.Links.Links[0].Mirror = []link.Mirror{{From: "n1", To: "n4"}}
				o.Links.Links[0].Lend = []string{"n1"}
			})
			d, w := dice{rand.New(rand.NewPCG(seed, 1))}, &witness{t: t, node: s.east, other: s.west}
			s.Until("status", clitest.Prints("live"))
			s.east.Must(t, http.MethodPut, "/nacos/v1/ns/operator/switches", "entry=check&value=false")
			for round := range rounds {
				d.shuffleFleet(t, s.east)
				s.Stdin = d.manifest()
				s.Must("apply -f - --prune --yes --allow other-namespace" + anyway)
				d.shuffleMirror(s)
				w.look() // as the consumers of every service
				seen[w.checkFailover(fmt.Sprintf("seed %d, round %d", seed, round), d.pick("n1", "n1", "n1", "n2"), d.pick(randomServices...))]++
			}
		})
	}
	t.Log(seen)
	for _, kind := range []string{"failover", "below_minimum", "outage mirror_drained problem", "outage namespace_fallback problem", "outage isolated", "outage no_source"} {
		if seen[kind] == 0 {
			t.Errorf("no round had %s", kind)
		}
	}
}

// checkFailover compares explain and problems with the removal of a service's instances, and returns what they have said.
func (w *witness) checkFailover(about, namespace, service string) string {
	scope := "?namespace=" + namespace + "&service=" + service
	var whole, filtered apiv1.Explanation
	var found apiv1.Problems
	w.get("/api/v1/explain"+scope, &whole)
	w.get("/api/v1/explain"+scope+"&clusters=X", &filtered)
	w.get("/api/v1/problems"+scope, &found)
	isProblem := slices.ContainsFunc(found.Items, func(p apiv1.Problem) bool {
		return p.Namespace == namespace && p.Failover != nil && p.Failover.Cause != apiv1.FailoverIsolated
	})
	offered := namespace == "n1" && w.offered(service)

	got, gotFiltered := w.removeOwn(namespace, service)
	if isProblem != (offered && got.serving == 0) {
		w.t.Errorf("%s: %s gets %+v, offered: %t, but the problems are %+v", about, scope, got, offered, found.Items)
	}
	f := whole.Failover
	if f == nil { // the service does not exist
		f = &apiv1.Failover{Verdict: apiv1.VerdictOutage}
		filtered.Failover = f
	}
	if f.Verdict != got.verdict() || f.Serving != got.serving || f.Source != got.source {
		w.t.Errorf("%s: %s gets %+v, but explain has said %+v", about, scope, got, f)
	}
	if (filtered.Failover.Verdict == apiv1.VerdictOutage) != (gotFiltered.serving == 0) {
		w.t.Errorf("%s: cluster X of %s gets %+v, but explain has said %+v", about, scope, gotFiltered, filtered.Failover)
	}
	if isProblem {
		return f.Verdict + " " + f.Cause + " problem"
	}
	return strings.TrimSpace(f.Verdict + " " + f.Cause)
}
