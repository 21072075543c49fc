package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Thresholds of the checks.
const (
	slowAppend = 100 * time.Millisecond // the alert RollcallDiskSlow of deploy/prometheus
	minAppends = 100                    // of fewer, the 99th percentile is just the slowest one
	fullDisk   = 512 << 20              // below it a node refuses writes
	lowDisk    = 2 << 30
)

// examine judges what the members reported. It is a pure function.
func examine(st status, d apiv1.Diagnostics) []finding {
	findings := append(checkCluster(st, d), checkVersions(st, d.Nodes), checkClocks(d.Nodes))
	findings = append(findings, checkLogTime(d.Nodes, st.Leader)...)
	for _, n := range d.Nodes {
		findings = append(findings, checkPeers(n)...)
	}
	findings = append(findings, checkRoundTrips(d.Nodes)...)
	for _, check := range []func(apiv1.NodeDiagnostics) finding{checkFsync, checkDisk, checkOpenFiles} {
		for _, n := range d.Nodes {
			findings = append(findings, check(n))
		}
	}
	return append(findings, checkBudgets(d.Nodes)...)
}

func checkCluster(st status, d apiv1.Diagnostics) (findings []finding) {
	advice := "start the members that are down and read their logs; rollcall members remove drops a lost one"
	switch {
	case st.outside():
		advice = "do what " + st.ID + " says above; to check the cluster, " + askAnother
	case len(st.Members) == 0:
		advice = "do what " + st.ID + " says above"
	case st.Leader == "":
		advice = "start the members that are down and read their logs; if a majority is lost for good, see rollcall members recover --help"
	case !st.Ready && !slices.ContainsFunc(st.Members, isDown):
		advice = "do what " + st.ID + " says above"
	case slices.ContainsFunc(st.passed, notReady), len(st.unreachable) == 0 && slices.ContainsFunc(st.Peers, notReady):
		advice = "do what the nodes that are not ready say above"
	}
	for _, problem := range st.Problems {
		findings = append(findings, finding{"cluster", "", failed, problem, advice})
	}
	if len(findings) == 0 {
		detail := fmt.Sprintf("%s up, %s leads", output.Count(len(st.Members), "member"), st.Leader)
		findings = append(findings, finding{"cluster", "", passed, detail, ""})
	}
	for _, id := range d.Unreachable {
		findings = append(findings, finding{"cluster", id, warned,
			"not checked: it is down or cut off",
			"run rollcall doctor with the --addr of that member"})
	}
	return findings
}

func isDown(m apiv1.StatusMember) bool { return m.State == report.MemberDown }

func notReady(n apiv1.Status) bool { return !n.Ready }

// levelPage says how to upgrade a cluster below command.MinServingLevel. A node that waits for that level names it too.
const levelPage = "docs/upgrading.md#from-before-140"

func checkVersions(st status, nodes []apiv1.NodeDiagnostics) finding {
	f, versions := finding{Check: "versions", Result: passed}, map[string]string{}
	for _, n := range nodes {
		versions[n.ID], f.Detail = n.Version, "all run "+n.Version
	}
	if len(slices.Compact(slices.Sorted(maps.Values(versions)))) > 1 {
		f.Result, f.Detail = warned, output.Cell(versions)
		f.Advice = "finish the upgrade: new features stay off until all members run the new version"
	}
	// The level of a node that is not ready says nothing, since it may be replaying its log.
	tooLow := st.Ready && st.FeatureLevel < command.MinServingLevel
	if tooLow || strings.Contains(st.NotReady, levelPage) {
		f.Result = warned
		f.Detail += fmt.Sprintf("; the feature level is below %d, which versions after 1.4.0 need", command.MinServingLevel)
		f.Advice = "before you restart a node with a version after 1.4.0, read " + levelPage
	}
	return f
}

func checkPeers(n apiv1.NodeDiagnostics) (findings []finding) {
	for _, p := range n.Peers {
		f, peer := finding{Node: n.ID, Result: failed, Detail: p.Error}, cmp.Or(p.ID, p.Address)
		switch {
		case p.Error == "":
			continue
		case p.ID == "" && areUnrelated(p.Clusters):
			f = separateCluster(n.ID, p)
		case len(p.Clusters) > 0:
			f.Check = "handshake"
			f.Advice = "the nodes are of different clusters, as after a recovery: rollcall health on each says which one to empty"
		case p.ID == n.ID: // some NATs keep a node from reaching its own public address
			f.Check, f.Result = "advertise", warned
			f.Advice = "set --advertise of " + n.ID + " to an address that leads to its peer port"
		case p.Reached:
			f.Check = "handshake"
			f.Advice = "check that " + peer + " responds, and that all have the same --cluster-secret-file or CA"
		default:
			f.Check, f.Advice = "peers", "start "+peer+", open its peer port, or correct its --advertise"
		}
		if strings.Contains(p.Error, "dial tcp: lookup ") {
			f.Advice = lookupAdvice(n.ID, p)
		}
		if strings.Contains(p.Error, "not yet valid") || strings.Contains(p.Error, "expired certificate") {
			f.Advice = "a certificate has expired or is not yet valid: check the clocks of the nodes, and if they are right, run rollcall tls renew"
		}
		findings = append(findings, f)
	}
	if len(findings) > 0 || len(n.Peers) == 0 {
		return findings
	}
	return []finding{{"peers", n.ID, passed, "reaches every advertised address, and all accept its credentials", ""}}
}

func lookupAdvice(node string, p apiv1.PeerProbe) string {
	const unknownName = "the name has no address: add it to DNS or correct "
	switch {
	case !strings.HasSuffix(p.Error, "no such host"):
		return "the name lookup failed: check the name servers of " + node + ", usually in /etc/resolv.conf"
	case p.ID == node:
		return unknownName + "--advertise of " + node
	case p.ID == "":
		return unknownName + "--join of " + node + "; in Docker or Kubernetes, start the node with that name"
	default:
		return unknownName + "--advertise of " + p.ID + "; in Docker or Kubernetes, start " + p.ID
	}
}

func checkFsync(n apiv1.NodeDiagnostics) finding {
	p99 := time.Duration(n.AppendP99)
	f := finding{Check: "fsync", Node: n.ID, Result: passed}
	f.Detail = fmt.Sprintf("p99 up to %s in %d appends", output.Cell(max(p99, time.Millisecond)), n.Appends)
	if p99 > slowAppend && n.Appends >= minAppends {
		f.Result, f.Advice = warned, "move --data-dir to a local SSD that other programs do not load"
	}
	return f
}

func checkDisk(n apiv1.NodeDiagnostics) finding {
	f := finding{Check: "disk", Node: n.ID, Result: passed, Detail: humanize.IBytes(n.FreeDisk) + " free"}
	advice := "free space in --data-dir: below " + humanize.IBytes(fullDisk) + " a node refuses writes"
	switch {
	case n.FreeDisk == 0:
		f.Result, f.Detail, f.Advice = warned, "full, or not measured on this system", advice
	case n.FreeDisk < fullDisk:
		f.Result, f.Advice = failed, advice
	case n.FreeDisk < lowDisk:
		f.Result, f.Advice = warned, advice
	}
	return f
}

func checkOpenFiles(n apiv1.NodeDiagnostics) finding {
	f := finding{Check: "open files", Node: n.ID, Result: passed}
	f.Detail = fmt.Sprintf("%d of %d in use", n.OpenFiles, n.MaxOpenFiles)
	const advice = "raise the limit (ulimit -n, LimitNOFILE) or lower --max-connections"
	switch {
	case n.MaxOpenFiles == 0:
		f.Detail = "no known limit"
	case n.OpenFiles > n.MaxOpenFiles/10*9:
		f.Result, f.Advice = failed, advice
	case n.FitConnections < n.MaxConnections:
		f.Result, f.Advice = warned, advice
		f.Detail += fmt.Sprintf("; room for %d of %d connections", n.FitConnections, n.MaxConnections)
	}
	return f
}
