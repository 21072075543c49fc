//go:build linux

package robustness

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/netns"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// Options are the same for all schedules.
type Options struct {
	// Binary is the rollcall under test, and Previous the release that upgrades start from.
	Binary, Previous string
	// Logs is the directory in which each failed schedule leaves one of its own.
	Logs string
	// KeepAll keeps the logs of the other schedules too.
	KeepAll bool
}

// run is one schedule being carried out. Its methods are for the test's goroutine.
type run struct {
	*client
	t        *testing.T
	ctx      context.Context
	opts     Options
	schedule plan.Schedule

	network *netns.Network
	cluster *nodes.Cluster
	traffic *traffic
	certs   *certificates // nil in a cluster without TLS
	// requests are those that an operation has sent and not yet waited for.
	requests sync.WaitGroup

	// members are the nodes that should serve, and wanted those whose process should run.
	members []*nodes.Node
	wanted  map[*nodes.Node]bool
	// stuck are the members that did not become ready. Nobody waits for them again.
	stuck map[*nodes.Node]bool
	// freed is when a node's disk stopped being full.
	freed map[*nodes.Node]time.Time
	bulk  int

	scene
	fault  *fault // nil while none is in force
	struck []Strike
}

// Run carries out a schedule, judges it and adds it to the summary. It fails t with the findings.
func Run(t *testing.T, opts Options, s plan.Schedule, summary *Summary) {
	rec := &recorder{began: time.Now(), record: judge.Record{Indexes: map[string][]uint64{}}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r := &run{
		client: &client{recorder: rec}, t: t, ctx: ctx, opts: opts, schedule: s,
		wanted: map[*nodes.Node]bool{}, stuck: map[*nodes.Node]bool{}, freed: map[*nodes.Node]time.Time{},
	}
	r.network = netns.New(t, s.Size)
	r.cluster = nodes.NewAt(t, r.network, opts.Binary, s.Size, "--auth=false") // the clients are on another host
	r.cluster.AddArgs(r.cluster.AdminFlag())
	r.traffic = &traffic{client: r.client, nodes: r.cluster.Nodes()}
	defer func() { // also after a fatal error
		cancel()
		r.requests.Wait()
		r.traffic.stop()
		r.report(summary)
	}()
	r.note("%v", s)
	r.configure()
	r.found()
	for _, step := range s.Steps {
		r.perform(step)
	}
}

// configure gives the nodes their flags, disks and certificates.
func (r *run) configure() {
	s, all := r.schedule, r.cluster.Nodes()
	r.members = slices.Clone(all)
	if s.Does(plan.Grow) {
		r.members = r.members[:1]
	} else if s.Does(plan.Add) {
		r.members = r.members[:s.Size-1]
	}
	var founders []string
	for _, n := range r.members {
		founders = append(founders, n.Peer)
	}
	if s.Grown {
		founders = founders[:1]
	}
	if s.Does(plan.Snapshot) {
		r.cluster.AddArgs(compaction...)
	}
	if s.Does(plan.Rotate) {
		r.certs = newCertificates(r.t, r.cluster)
	}
	for _, n := range all {
		n.Expect, n.Join = len(founders), strings.Join(founders, ",")
		if r.install(n, r.opts.Binary); s.Does(plan.Upgrade) {
			r.install(n, r.opts.Previous)
		}
		if s.Suffers(plan.DiskFull) {
			n.MountDisk()
		}
	}
}

// install chooses the binary for the node's next start.
func (r *run) install(n *nodes.Node, binary string) {
	n.Command = []string{binary, "--grpc-addr=off"}
	if r.certs != nil {
		n.Command = append(n.Command, r.certs.flags(n)...)
	}
}

// found starts the cluster, fills it and lets the clients in.
func (r *run) found() {
	for _, n := range r.members {
		r.start(n)
	}
	r.must("a cluster", func() bool {
		s, err := status(r.ctx, r.members[0])
		r.update(func(record *judge.Record) { record.Cluster = s.ClusterID })
		return err == nil && s.ClusterID != "" && r.whole()
	})
	if r.schedule.Does(plan.Restore) || r.schedule.Does(plan.Snapshot) {
		r.registerBulk()
	}
	r.traffic.start(r.ctx, r.schedule.Seed, r.schedule.Busy)
	r.recovered()
	r.checkpoint()
}

// perform is one step: the operation with its fault, then the kills.
func (r *run) perform(step plan.Step) {
	r.note("step: %v", step)
	r.cast(step)
	then := r.operate()
	r.recovered()
	r.checkpoint()
	r.killInTurn()
	r.checkpoint()
	if then != nil {
		then()
	}
}

// killInTurn shows whether the nodes that looked well can be relied on. Between two kills every
// node that runs has to take a write.
func (r *run) killInTurn() {
	var dead *nodes.Node
	for _, number := range r.step.Kills {
		if dead != nil && !r.step.Overlap {
			r.start(dead)
			r.probeMembers()
			dead = nil
		}
		next := r.cluster.Nodes()[number]
		r.kill(next)
		if dead != nil {
			r.start(dead)
		}
		dead = next
		r.probeMembers()
	}
	r.start(dead)
	r.recovered()
}
