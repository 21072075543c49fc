package diagnostics

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Diagnose returns the measurements of all members; details adds their settings, metrics
// and goroutines. It blocks for one round of questions.
func (n Node) Diagnose(ctx context.Context, details bool) apiv1.Diagnostics {
	reports := askAll[apiv1.NodeDiagnostics](ctx, n, question{Kind: askReport, Details: details})
	d := apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{}, Unreachable: []string{}}
	for _, id := range n.memberIDs() {
		if r, found := reports[id]; found {
			d.Nodes = append(d.Nodes, r)
		} else {
			d.Unreachable = append(d.Unreachable, id)
		}
	}
	return d
}

func (n Node) report(ctx context.Context, details bool) apiv1.NodeDiagnostics {
	r := n.Describe()
	var foreign []apiv1.PeerProbe
	var probing sync.WaitGroup
	probing.Go(func() { foreign = n.probeJoinList(ctx) })
	r.Peers = n.probePeers(ctx)
	probing.Wait()
	r.Peers = append(r.Peers, foreign...)
	families, _ := n.Metrics.Gather() // after an error it still returns what it could gather
	for _, family := range families {
		for _, m := range family.Metric {
			switch name := family.GetName(); {
			case name == "process_open_fds":
				r.OpenFiles = uint64(m.GetGauge().GetValue())
			case name == "rollcall_store_seconds" && m.Label[0].GetValue() == "append":
				r.Appends, r.AppendP99 = m.GetHistogram().GetSampleCount(), p99(m.GetHistogram())
			}
		}
	}
	if details {
		r.Details = n.details(families)
		// A node without the setting may act as with --auth or --auth=false. The doctor of 1.4.0 would take the empty value
		// for a difference, and fail during a rolling upgrade.
		if r.Auth || r.AuthMode == account.AuthOff.String() {
			r.Details.Settings["auth"] = strconv.FormatBool(r.Auth)
		}
	}
	return r
}

// p99 returns the upper bound of the bucket that holds the 99th percentile, or of the last one.
func p99(h *dto.Histogram) (bound apiv1.Duration) {
	for _, b := range h.GetBucket() {
		bound = apiv1.Duration(b.GetUpperBound() * float64(time.Second))
		if b.GetCumulativeCount()*100 >= h.GetSampleCount()*99 {
			break
		}
	}
	return bound
}

// probePeers dials every member and reads its clock. A peer that answers with a time before
// the question was sent is behind by at least the difference, however slow the network is.
// A peer that is ahead finds this node behind.
func (n Node) probePeers(ctx context.Context) []apiv1.PeerProbe {
	probes := []apiv1.PeerProbe{}
	for _, m := range n.Cluster.Members() {
		probes = append(probes, apiv1.PeerProbe{ID: m.ID, Address: m.PeerAddress})
	}
	if len(probes) == 0 {
		for _, address := range n.Join {
			probes = append(probes, apiv1.PeerProbe{Address: address})
		}
	} else if len(probes) == 1 {
		return probes[:0] // a single node need not listen for peers
	}
	var dials sync.WaitGroup
	for i := range probes {
		dials.Go(func() { n.dial(ctx, &probes[i]) })
		dials.Go(func() { probes[i].RoundTrip = apiv1.Duration(n.roundTrip(ctx, probes[i].ID, probes[i].Address)) })
	}
	sent := n.Now()
	clocks := askAll[time.Time](ctx, n, question{Kind: askClock})
	dials.Wait()
	for i, p := range probes {
		if theirs, found := clocks[p.ID]; found {
			probes[i].Behind = apiv1.Duration(max(0, sent.Sub(theirs)))
		}
	}
	return probes
}

// probeJoinList returns the addresses of --join at which a node of another cluster runs. That happens when nodes were first
// started alone: each keeps its own cluster, and looks healthy. An address at which nothing runs is harmless.
func (n Node) probeJoinList(ctx context.Context) []apiv1.PeerProbe {
	members := n.Cluster.Members()
	if len(members) == 0 { // probePeers then reports all addresses
		return nil
	}
	var probes []apiv1.PeerProbe
	for _, address := range slices.Compact(slices.Sorted(slices.Values(n.Join))) {
		isMember := slices.ContainsFunc(members, func(m report.Member) bool { return m.PeerAddress == address })
		if !isMember {
			probes = append(probes, apiv1.PeerProbe{Address: address})
		}
	}
	var dials sync.WaitGroup
	for i := range probes {
		dials.Go(func() { n.dial(ctx, &probes[i]) })
	}
	dials.Wait()
	return slices.DeleteFunc(probes, func(p apiv1.PeerProbe) bool { return len(p.Clusters) == 0 })
}

func (n Node) dial(ctx context.Context, p *apiv1.PeerProbe) {
	err := n.Cluster.ProbePeer(ctx, p.ID, p.Address)
	if err != nil {
		p.Error = err.Error()
		p.Clusters = clustersIn(p.Error)
	}
	op, ok := errors.AsType[*net.OpError](err)
	p.Reached = !ok || op.Op != "dial"
}

func (n Node) details(families []*dto.MetricFamily) *apiv1.NodeDetails {
	settings := map[string]string{}
	for pair := range slices.Chunk(n.Settings, 2) {
		settings[fmt.Sprint(pair[0])] = fmt.Sprint(pair[1:]...)
	}
	var metrics, goroutines strings.Builder // writes to a Builder do not fail
	for _, family := range families {
		expfmt.MetricFamilyToText(&metrics, family)
	}
	pprof.Lookup("goroutine").WriteTo(&goroutines, 1)
	return &apiv1.NodeDetails{Settings: settings, Metrics: metrics.String(), Goroutines: goroutines.String()}
}
