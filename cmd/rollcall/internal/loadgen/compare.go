package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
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

// Comparison is one load on both servers. Rates are medians of the turns, per second, and Ratio is
// the median of the turns' ratios.
type Comparison struct {
	Load     string  `json:"load"`
	Rollcall float64 `json:"rollcall"`
	Peer     float64 `json:"peer"`
	Ratio    float64 `json:"ratio"`

	RollcallRange *Range `json:"rollcallRange"`
	PeerRange     *Range `json:"peerRange"`
	RatioRange    *Range `json:"ratioRange"`
	// RollcallFleet and PeerFleet are set for a fleet start: the turns with the median rates.
	RollcallFleet *FleetReport `json:"rollcallFleet,omitempty"`
	PeerFleet     *FleetReport `json:"peerFleet,omitempty"`
}

// portableLoads use nothing but the Nacos protocols. Each returns the part that it measured.
var portableLoads = []struct {
	name string
	make func(*run, context.Context) (tally, error)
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
		rates, err := alternate(o, i, load.name, progress, func(o Options) (float64, error) {
			return rateOf(ctx, o, load.make, progress)
		}, func(rate float64) float64 { return rate })
		if err != nil {
			return nil, err
		}
		rows = append(rows, comparison(load.name, rates[0], rates[1]))
	}
	if o.Apps == 0 {
		return rows, nil
	}
	for _, mixed := range []bool{false, true} {
		o.mixed = mixed
		row, err := compareFleets(ctx, o, progress)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// comparison takes the rates of each side's turns, none of which is 0.
func comparison(load string, ours, theirs []float64) Comparison {
	c := Comparison{Load: load}
	c.Rollcall, c.RollcallRange = summarize(ours)
	c.Peer, c.PeerRange = summarize(theirs)
	c.Ratio, c.RatioRange = summarize(ratios(ours, theirs))
	return c
}

func compareFleets(ctx context.Context, o Options, progress io.Writer) (Comparison, error) {
	name, number := "fleet start", len(portableLoads)
	if o.mixed {
		name, number = "mixed fleet start", number+1
	}
	rate := func(r FleetReport) float64 { return r.PerSecond }
	fleets, err := alternate(o, number, name, progress, func(o Options) (FleetReport, error) {
		return startFleet(ctx, o, progress)
	}, rate)
	if err != nil {
		return Comparison{}, err
	}
	row := comparison(name, perTurn(fleets[0], rate), perTurn(fleets[1], rate))
	for _, turns := range fleets {
		slices.SortFunc(turns, func(a, b FleetReport) int { return cmp.Compare(rate(a), rate(b)) })
	}
	row.RollcallFleet, row.PeerFleet = new(rank(fleets[0], 0.5)), new(rank(fleets[1], 0.5))
	return row, nil
}

// alternate makes a load on both sides in turns, and returns each side's results.
// The load's number keeps its services apart from those of other loads.
func alternate[R any](o Options, number int, name string, progress io.Writer, load func(Options) (R, error), rate func(R) float64) (results [2][]R, err error) {
	for turn := range o.Turns {
		for side, opts := range o.sides() {
			opts.Prefix += "-" + strconv.Itoa((number*o.Turns+turn)*2+side)
			result, err := load(opts)
			if err != nil {
				return results, fmt.Errorf("%s at %s: %w", name, opts.Addrs[0], err)
			}
			fmt.Fprintf(progress, "%s at %s: %.0f a second\n", name, opts.Addrs[0], rate(result))
			results[side] = append(results[side], result)
		}
	}
	return results, nil
}

// rateOf makes one load on one server and removes what it registered.
func rateOf(ctx context.Context, o Options, load func(*run, context.Context) (tally, error), progress io.Writer) (float64, error) {
	r := &run{opts: o, fleet: newFleet(o), progress: progress}
	defer r.fleet.close()
	if err := r.fleet.login(ctx); err != nil {
		return 0, err
	}
	t, err := load(r, ctx)
	switch {
	case ctx.Err() != nil:
		err = fmt.Errorf("the run was cut off: %w", context.Cause(ctx))
	case err != nil:
	case t.first != nil:
		err = t.err()
	case t.done == 0:
		err = fmt.Errorf("no request completed in %s", o.Duration)
	}
	return t.perSecond(), errors.Join(err, r.cleanUp())
}

// settle repeats a check until it passes: other servers spread a write some time after their response.
func settle(ctx context.Context, check func() error) error {
	return settleWithin(ctx, settleTimeout, check)
}

func settleWithin(ctx context.Context, limit time.Duration, check func() error) error {
	for end := time.Now().Add(limit); ; {
		err := check()
		if err == nil || time.Now().After(end) || !clock.Sleep(ctx, 20*time.Millisecond) {
			return err
		}
	}
}

func (r *run) httpRegistrations(ctx context.Context) (tally, error) {
	r.opts.Op = "register"
	return r.full(ctx), nil
}

func (r *run) httpLists(ctx context.Context) (tally, error) {
	r.opts.Op, r.opts.Instances = "list", min(r.opts.Instances, population)
	r.opts.Duration = min(r.opts.Duration, 10*time.Second) // nothing sends heartbeats, whose timeout is 15 s
	r.fleet.opts = r.opts
	if err := r.prepare(ctx); err != nil {
		return tally{}, err
	}
	if err := r.awaitPopulation(ctx); err != nil {
		return tally{}, err
	}
	return r.full(ctx), nil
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
