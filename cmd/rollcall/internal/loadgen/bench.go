// Package loadgen puts load on a running cluster over HTTP or gRPC and reports what it saw. It is
// behind `rollcall bench`. It talks to the nodes as any client does.
// A run is bounded in time and in the number of instances, and removes what it
// registered.
package loadgen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/connlimit"
)

// Ops are the kinds of load, in the order in which help lists them.
var Ops = []string{"register", "reregister", "beat", "list", "live", OpGRPC, OpGRPCIdle, OpFleet, OpCompare, OpConfigs}

// The loads of gRPC clients, each with a connection and an instance of its own.
const (
	// OpGRPC registers, subscribes and measures how long changes take to reach subscribers.
	OpGRPC = "grpc"
	// OpGRPCIdle measures what the fleet costs at rest, and its restart.
	OpGRPCIdle = "grpc-idle"
)

// Options say what load to make.
type Options struct {
	// Addrs are the nodes, host:port; connections are spread over them.
	Addrs []string
	// GRPCAddrs are their gRPC addresses in the same order; none means each port plus 1000.
	GRPCAddrs []string
	// Rate is the changes per second of OpGRPC.
	Rate int
	// Op is one of Ops: register new instances, register the same again, beat or list them
	// as fast as Conns connections allow; or live: Instances beat every Interval, which is
	// what a fleet at rest does.
	Op        string
	Conns     int
	Duration  time.Duration
	Instances int
	Interval  time.Duration
	// User and Password log in at nodes that ask for accounts; no User, no login.
	User, Password string
	// Prefix of the services' names, which the run must have for itself.
	Prefix string
	// Peer is the other server of OpCompare and OpConfigs, and Turns how often each gets each load.
	Peer  Peer
	Turns int
	// Samples is the number of reads after a publish in OpConfigs, which times a tenth as many
	// notifications. Listeners is the number of connections that listen to one key.
	Samples, Listeners int
	// Apps is the number of applications of a fleet start; with 0, OpCompare makes none. Wait is how
	// long they may lack their lists after the last one has started.
	Apps int
	Wait time.Duration
	// mixed gives each instance of a service another pair of zone and version.
	mixed bool
}

// instancesPerService is the size of the services that a run makes.
const instancesPerService = 10

// Report is what a run saw.
type Report struct {
	Op        string  `json:"op"`
	Nodes     int     `json:"nodes"`
	Conns     int     `json:"conns"`
	Instances int     `json:"instances"`
	Seconds   float64 `json:"seconds"`
	Done      int     `json:"done"`
	Failed    int     `json:"failed"`
	// FirstFailure is the first answer that was not as wanted.
	FirstFailure string  `json:"firstFailure,omitempty"`
	PerSecond    float64 `json:"perSecond"`
	// Samples is the number of latencies behind the next three.
	Samples int     `json:"samples"`
	P50Ms   float64 `json:"p50Ms"`
	P99Ms   float64 `json:"p99Ms"`
	MaxMs   float64 `json:"maxMs"`
	// IndexGrowth is by how much the Raft index moved during the measurement.
	IndexGrowth uint64 `json:"indexGrowth"`
	// Unhealthy is how many instances a node showed unhealthy or not at all at the end of a
	// live run, on the worst node.
	Unhealthy int `json:"unhealthy"`
	// Writes is set for the load register if the leader is among the nodes.
	Writes *Breakdown `json:"writes,omitempty"`
	// Phases are the parts of a gRPC run. The fields above repeat the main one: push or idle.
	Phases []Report `json:"phases,omitempty"`
	// Cost is set by OpGRPCIdle.
	Cost *Cost `json:"cost,omitempty"`
}

// Validate reports every option that cannot work, joined.
func (o Options) Validate() error {
	var bad []error
	add := func(format string, args ...any) { bad = append(bad, fmt.Errorf(format, args...)) }
	if len(o.Addrs) == 0 {
		add("--addr: name at least one node")
	}
	if !slices.Contains(Ops, o.Op) {
		add("load %q: must be one of %v", o.Op, Ops)
	}
	if o.Conns < 1 || o.Conns > 4096 {
		add("--conns %d: must be from 1 to 4096", o.Conns)
	}
	if o.Duration < time.Second || o.Duration > time.Hour {
		add("--duration %s: must be from 1s to 1h", o.Duration)
	}
	if o.Instances < 1 || o.Instances > 1_000_000 {
		add("--instances %d: must be from 1 to 1000000", o.Instances)
	}
	if o.Interval < 100*time.Millisecond {
		add("--interval %s: must be at least 100ms", o.Interval)
	}
	if o.grpc() || o.Op == OpFleet {
		_, err := o.grpcAddrs()
		bad = append(bad, err)
	}
	if o.grpc() && o.Instances > maxClients {
		add("--instances %d: a gRPC fleet has at most %d", o.Instances, maxClients)
	}
	if o.Op == OpGRPC && (o.Rate < 1 || o.Rate > 5000) {
		add("--rate %d: must be from 1 to 5000", o.Rate)
	}
	if o.Op == OpFleet || o.Op == OpCompare && o.Apps != 0 {
		bad = append(bad, o.validateFleet(connlimit.Descriptors()))
	}
	if o.Op == OpCompare {
		bad = append(bad, o.validateComparison())
	}
	if o.Op == OpConfigs {
		bad = append(bad, o.validateConfigs())
	}
	return errors.Join(bad...)
}

func (o Options) grpc() bool { return o.Op == OpGRPC || o.Op == OpGRPCIdle }

// Run makes the load and blocks until it is over. progress gets a line every few seconds.
// What was registered is removed, also when ctx ends before; that takes two minutes at
// most.
func Run(ctx context.Context, o Options, progress io.Writer) (Report, error) {
	if err := o.Validate(); err != nil {
		return Report{}, err
	}
	r := &run{opts: o, fleet: newFleet(o), progress: progress}
	defer r.fleet.close()
	if err := r.fleet.login(ctx); err != nil {
		return Report{}, err
	}
	if _, err := r.fleet.index(ctx); err != nil {
		return Report{}, err // before thousands of requests fail in the same way
	}
	report, err := r.load(ctx)
	if ctx.Err() != nil {
		err = fmt.Errorf("the run was cut off: %w", context.Cause(ctx))
	}
	if err = errors.Join(err, r.cleanUp()); err != nil {
		return Report{}, err
	}
	return report, nil
}

func (r *run) load(ctx context.Context) (Report, error) {
	if r.opts.grpc() {
		return r.loadGRPC(ctx)
	}
	if r.opts.Op != "register" {
		if err := r.prepare(ctx); err != nil {
			return Report{}, err
		}
	}
	return r.measure(ctx)
}
