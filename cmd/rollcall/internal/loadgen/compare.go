package loadgen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"
)

// OpCompare puts the same loads on rollcall and on another server that speaks Nacos, in turns.
const OpCompare = "compare"

const (
	// population is the number of instances behind the loads that read.
	population = 1000
	// settleTimeout is how long a server may take to show a write on all its nodes.
	settleTimeout = 30 * time.Second
)

// Peer is the other server of a comparison. The fields are those of Options.
type Peer struct {
	Addrs, GRPCAddrs []string
}

// Comparison is one load on both servers. Rates are medians of the turns, per second.
type Comparison struct {
	Load     string  `json:"load"`
	Rollcall float64 `json:"rollcall"`
	Peer     float64 `json:"peer"`
	Ratio    float64 `json:"ratio"`
}

// portableLoads use nothing but the Nacos protocols. Each returns the time that it measured.
var portableLoads = []struct {
	name string
	make func(*run, context.Context) (time.Duration, error)
}{
	{"HTTP register", (*run).httpRegistrations},
	{"HTTP list", (*run).httpLists},
	{"gRPC register", (*run).grpcRegistrations},
	{"gRPC query", (*run).grpcQueries},
	{"gRPC push", (*run).grpcDeliveries},
}

// sides are the options for rollcall and for the peer.
func (o Options) sides() [2]Options {
	peer := o
	peer.Addrs, peer.GRPCAddrs = o.Peer.Addrs, o.Peer.GRPCAddrs
	return [2]Options{o, peer}
}

func (o Options) validateComparison() error {
	if len(o.Peer.Addrs) == 0 {
		return errors.Join(errors.New("--peer: name at least one node of the other server"), o.validateTurns())
	}
	return o.validateTurns()
}

func (o Options) validateTurns() error {
	var bad []error
	if _, err := o.sides()[1].grpcAddrs(); err != nil {
		bad = append(bad, fmt.Errorf("the peer's %w", err))
	}
	if o.Turns < 1 || o.Turns > 99 {
		bad = append(bad, fmt.Errorf("--turns %d: must be from 1 to 99", o.Turns))
	}
	_, err := o.grpcAddrs()
	return errors.Join(append(bad, err)...)
}

// Compare runs OpCompare. A request that fails ends it, since rates with failures compare nothing.
func Compare(ctx context.Context, o Options, progress io.Writer) ([]Comparison, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	var rows []Comparison
	for i, load := range portableLoads {
		var rates [2][]float64
		for turn := range o.Turns {
			for side, opts := range o.sides() {
				opts.Prefix += "-" + strconv.Itoa((i*o.Turns+turn)*2+side)
				rate, err := rateOf(ctx, opts, load.make, progress)
				if err != nil {
					return nil, fmt.Errorf("%s at %s: %w", load.name, opts.Addrs[0], err)
				}
				fmt.Fprintf(progress, "%s at %s: %.0f a second\n", load.name, opts.Addrs[0], rate)
				rates[side] = append(rates[side], rate)
			}
		}
		ours, theirs := median(rates[0]), median(rates[1])
		rows = append(rows, Comparison{Load: load.name, Rollcall: ours, Peer: theirs, Ratio: ours / theirs})
	}
	return rows, nil
}

func median(rates []float64) float64 { return slices.Sorted(slices.Values(rates))[len(rates)/2] }

// rateOf makes one load on one server and removes what it registered.
func rateOf(ctx context.Context, o Options, load func(*run, context.Context) (time.Duration, error), progress io.Writer) (float64, error) {
	r := &run{opts: o, fleet: newFleet(o), progress: progress}
	defer r.fleet.close()
	if err := r.fleet.login(ctx); err != nil {
		return 0, err
	}
	took, err := load(r, ctx)
	done := r.done.Load()
	switch {
	case ctx.Err() != nil:
		err = fmt.Errorf("the run was cut off: %w", context.Cause(ctx))
	case err != nil:
	case r.first != nil:
		err = fmt.Errorf("%d of %d requests failed: %w", r.failed, done, r.first)
	case done == 0:
		err = fmt.Errorf("no request completed in %s", o.Duration)
	}
	return float64(done) / took.Seconds(), errors.Join(err, r.cleanUp())
}

// clock runs the measured part of a load and returns its time. Requests before it do not count.
func (r *run) clock(work func()) time.Duration {
	r.done.Store(0)
	began := time.Now()
	work()
	return time.Since(began)
}

// settle repeats a check until it passes: other servers spread a write some time after their response.
func settle(ctx context.Context, check func() error) error {
	for end := time.Now().Add(settleTimeout); ; {
		err := check()
		if err == nil || time.Now().After(end) || !sleepUntil(ctx, time.Now().Add(20*time.Millisecond)) {
			return err
		}
	}
}

func (r *run) httpRegistrations(ctx context.Context) (time.Duration, error) {
	r.opts.Op = "register"
	return r.clock(func() { r.full(ctx) }), nil
}

func (r *run) httpLists(ctx context.Context) (time.Duration, error) {
	r.opts.Op, r.opts.Instances = "list", min(r.opts.Instances, population)
	r.opts.Duration = min(r.opts.Duration, 10*time.Second) // nothing sends heartbeats, whose timeout is 15 s
	r.fleet.opts = r.opts
	if err := r.prepare(ctx); err != nil {
		return 0, err
	}
	if err := r.awaitPopulation(ctx); err != nil {
		return 0, err
	}
	return r.clock(func() { r.full(ctx) }), nil
}

// awaitPopulation returns when every node lists all instances of the fleet.
func (r *run) awaitPopulation(ctx context.Context) error {
	return settle(ctx, func() error {
		missing, err := r.fleet.worstMissing(ctx)
		if err == nil && missing > 0 {
			err = fmt.Errorf("a node lacks %d of %d instances", missing, r.fleet.opts.Instances)
		}
		return err
	})
}
