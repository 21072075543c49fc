// Package diagnose holds the commands that look at the cluster itself: status, verify, doctor
// and debug. None of them needs a leader.
package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command {
	return []*cobra.Command{newStatus(), newVerify(), newDoctor(), newDebug()}
}

// clearScreen moves the cursor home and erases the display.
const clearScreen = "\x1b[H\x1b[2J"

// status is the status of the node that answered, with the leader's leases, what the other
// members say of themselves, and what is wrong.
type status struct {
	apiv1.Status
	Peers    []apiv1.Status `json:"peers"`
	Problems []string       `json:"problems"`
	// Links add no problem, because scripts judge this cluster by the exit code, also while another site is down.
	Links *apiv1.Links `json:"links,omitempty"`

	unreachable []string
	passed      []apiv1.Status // nodes of --addr that cannot tell how the cluster is
}

func newStatus() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "status",
		GroupID: cli.GroupCluster,
		Short:   "Show the members, the leader and the leases; exits 1 when something is wrong",
		Example: "  rollcall status --addr n1,n2,n3\n  rollcall status --watch",
	}
	watch := cmd.Flags().BoolP("watch", "w", false, "refresh until Ctrl-C; JSON is then one object a line")
	interval := cmd.Flags().Duration("interval", 2*time.Second, "time between two refreshes")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		if *interval <= 0 {
			return cli.Usagef("--interval %s: must be positive", *interval)
		}
		if *watch {
			return s.Follow(ctx, func() (time.Duration, error) { return *interval, refresh(ctx, s) })
		}
		st, err := readStatusAndAddresses(ctx, s.API)
		if err != nil {
			return err
		}
		if err := s.Print(st, st.render); err != nil || len(st.Problems) == 0 {
			return err
		}
		return fmt.Errorf("the cluster is not healthy:\n  %s", strings.Join(st.Problems, "\n  "))
	})
}

func refresh(ctx context.Context, s *cli.Session) error {
	st, err := readStatusAndAddresses(ctx, s.API)
	if err != nil {
		return err
	}
	if s.Format == output.Table && cli.IsTerminal(s.W) {
		fmt.Fprint(s.W, clearScreen)
	}
	return s.Stream(st, func(t *output.Text) {
		t.Row(time.Now())
		st.render(t)
		for _, problem := range st.Problems {
			t.Line("PROBLEM: %s", problem)
		}
		t.Line("")
	})
}

// local is a read that needs no leader.
func local(resource string, query ...string) api.Request {
	return api.Request{Path: api.Path(strings.Split(resource, "/")...), Query: api.Query(query...), Local: true}
}

// readStatusAndAddresses adds a problem if the addresses lead to several clusters. It asks them meanwhile, since one may hang.
func readStatusAndAddresses(ctx context.Context, c *api.Client) (status, error) {
	var problem string
	var asking sync.WaitGroup
	asking.Go(func() {
		clusters, refused, _ := c.Clusters(ctx)
		problem = mixedClusters(clusters, refused)
	})
	st, err := readStatus(ctx, c)
	asking.Wait()
	if problem != "" {
		st.Problems = append(st.Problems, problem)
	}
	return st, err
}

func readStatus(ctx context.Context, c *api.Client) (status, error) {
	st := status{Peers: []apiv1.Status{}, Problems: []string{}}
	var err error
	if st.Status, st.passed, err = c.Status(ctx); err != nil {
		return st, err
	}
	slices.SortFunc(st.Members, func(a, b apiv1.StatusMember) int { return cmp.Compare(a.ID, b.ID) })
	// A node that is not ready has no overview. Its own view still counts.
	var overview apiv1.Cluster
	if st.Ready && c.Do(ctx, local("cluster"), &overview) == nil {
		self := func(n apiv1.Status) bool { return n.ID == st.ID }
		st.Peers = append(st.Peers, slices.DeleteFunc(overview.Nodes, self)...)
		st.unreachable = overview.Unreachable
		st.takeStatesFromPeers()
		if overview.Leases.Leading {
			st.Leases = overview.Leases
		}
	}
	if st.Ready {
		st.Links = readLinks(ctx, c)
	}
	st.findProblems()
	return st, nil
}

// takeStatesFromPeers replaces the result of the node's last poll, which can be a second old,
// with what each member has just answered.
func (s *status) takeStatesFromPeers() {
	for _, peer := range s.Peers {
		i := slices.IndexFunc(s.Members, func(m apiv1.StatusMember) bool { return m.ID == peer.ID })
		switch {
		case i < 0: // it joined between the two requests
		case peer.Ready:
			s.Members[i].State = report.MemberUp
		default:
			s.Members[i].State = report.MemberStarting
		}
	}
}

func (s *status) nodes() []apiv1.Status { return append([]apiv1.Status{s.Status}, s.Peers...) }

const askAnother = "give --addr of another member"

// outside reports whether the cluster goes on without the node that responded.
func (s *status) outside() bool { return api.Outside(s.Status) }

func (s *status) findProblems() {
	add := func(wrong bool, format string, args ...any) {
		if wrong {
			s.Problems = append(s.Problems, fmt.Sprintf(format, args...))
		}
	}
	if s.outside() {
		add(true, "%s is not ready: %s", s.ID, s.NotReady)
		add(true, "%s cannot tell how the cluster is: %s", s.ID, askAnother)
		return
	}
	add(s.Leader == "", "no leader is known: writes are refused until a majority is up")
	for _, n := range s.passed {
		// A stray node with a copy of a member's settings has that member's id too.
		isPeer := func(p apiv1.Status) bool { return p.ID == n.ID && (p.ClusterID == n.ClusterID || api.Outside(n)) }
		add(!slices.ContainsFunc(s.Peers, isPeer), "%s", api.WhyPassed(n))
	}
	for _, n := range s.nodes() {
		add(!n.Ready, "%s is not ready: %s", n.ID, n.NotReady)
		add(n.Sessions.Fenced, "%s cannot renew its sessions with the leader: its publishers go elsewhere", n.ID)
		add(n.Diverged, "%s differs from the leader: stop it, wipe its data directory and let it rejoin", n.ID)
	}
	for _, m := range s.Members {
		state := s.stateOf(m)
		add(state != "UP", "%s is %s", m.ID, state)
		add(state == "UP" && !m.Voter, "%s has no vote: it is catching up or was demoted", m.ID)
	}
}

// stateOf prefers the attempt just made to what the node last heard of a member.
func (s *status) stateOf(m apiv1.StatusMember) string {
	if slices.Contains(s.unreachable, m.ID) {
		return "UNREACHABLE"
	}
	return m.State
}

func (s *status) render(t *output.Text) {
	t.Line("cluster %s, as %s sees it", output.Cell(s.ClusterID), s.ID)
	t.Line("leader %s, term %d, applied index %d, %s, %s", cmp.Or(s.Leader, "unknown"), s.Term, s.Applied,
		output.Count(s.Services, "service"), output.Count(s.Instances, "instance"))
	t.Line("")
	t.Row("NODE", "STATE", "ROLE", "VOTER", "TERM", "APPLIED", "SNAPSHOT", "LAG", "VERSION", "HTTP", "PEER")
	nodes := s.nodes()
	for _, m := range s.Members {
		var role, term, applied, snapshot, lag, version any
		if i := slices.IndexFunc(nodes, func(n apiv1.Status) bool { return n.ID == m.ID }); i >= 0 {
			n := nodes[i]
			role, term, applied, snapshot = strings.ToLower(n.State), n.Term, n.Applied, n.Snapshot
			lag, version = time.Duration(n.LagMs)*time.Millisecond, n.Version
		}
		t.Row(m.ID, s.stateOf(m), role, m.Voter, term, applied, snapshot, lag, version, m.Address, m.PeerAddress)
	}
	t.Line("")
	if s.Links != nil {
		renderLinks(t, s.Links)
	}
	if len(s.LevelWaitsFor) > 0 {
		t.Line("feature level %d; the next waits for %s", s.FeatureLevel, output.Cell(s.LevelWaitsFor))
	}
	renderLeases(t, s.Leases)
	for _, n := range nodes {
		renderGRPC(t, n.ID, n.GRPC)
	}
	if s.Sessions.Total > 0 {
		t.Line("sessions: %d, of this node %d", s.Sessions.Total, s.Sessions.Own)
	}
	for _, n := range nodes {
		for _, silent := range n.Sessions.Silent {
			t.Line("  not renewed by %s for %d ms", silent.Node, silent.AgeMs)
		}
	}
}

func renderLeases(t *output.Text, l apiv1.Leases) {
	if !l.Leading {
		t.Line("leases: unknown without the leader; %d heartbeats are queued here for one", l.Kept)
		return
	}
	t.Line("leases: %d (%d unhealthy, %d late), extended by %s for pauses", l.Total, l.Unhealthy, l.Silent,
		apiv1.Millis(l.CompensatedMs))
	if !l.Storm {
		t.Line("mass-eviction protection: inactive")
		return
	}
	t.Line("mass-eviction protection: ACTIVE; many instances went silent at once, so %d evictions are delayed by one more delete timeout", l.Held)
	for _, g := range l.Groups {
		t.Line("  silent together: %d by %s %s", g.Leases, g.By, g.Name)
	}
}

// renderGRPC shows a node's gRPC clients, once it has had any.
func renderGRPC(t *output.Text, node string, g *apiv1.GRPCPort) {
	if g == nil || g.Connections+len(g.Ended) == 0 {
		return
	}
	t.Line("gRPC on %s: %s, %s, %d of %d pushes acknowledged (mean %.1f ms)", node,
		output.Count(g.Connections, "connection"), output.Count(g.Subscriptions, "subscription"),
		g.Acked, g.Pushes, g.AckMeanMs)
	for _, client := range slices.Sorted(maps.Keys(g.Clients)) {
		t.Line("  %d open: %s", g.Clients[client], client)
	}
	for _, reason := range slices.Sorted(maps.Keys(g.Ended)) {
		t.Line("  %d closed: %s", g.Ended[reason], reason)
	}
}
