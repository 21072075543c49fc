package loadgen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
)

// OpConfigs measures the configuration service of any server that speaks Nacos, in turns with a Peer
// if there is one.
const OpConfigs = "configs"

// Figure is one result of OpConfigs. Without a peer, Peer and Ratio are nil; Ratio also if the peer
// had 0 in every turn. All three are medians of the turns, except for a count or a maximum, which covers
// all turns and has no range.
type Figure struct {
	Load  string   `json:"load"`
	Unit  string   `json:"unit"`
	Value float64  `json:"value"`
	Peer  *float64 `json:"peer,omitempty"`
	Ratio *float64 `json:"ratio,omitempty"`

	ValueRange *Range `json:"valueRange,omitempty"`
	PeerRange  *Range `json:"peerRange,omitempty"`
	RatioRange *Range `json:"ratioRange,omitempty"`
	// Turns had at least SamplesPerTurn each. A rate is one sample.
	Turns          int `json:"turns"`
	SamplesPerTurn int `json:"samplesPerTurn"`
}

// configLoad is a load and the figures that are drawn from its samples.
type configLoad struct {
	protocol configProtocol
	name     string
	// measure makes one turn. A load that does not run for a time takes n samples.
	measure func(r *configRun, ctx context.Context, n int) ([]float64, error)
	samples int
	figures []statistic
}

type statistic struct {
	unit string
	of   func(samples []float64) float64
	// overall statistics take the samples of all turns together.
	overall bool
}

// figure draws the statistic from the turns of both sides. The peer may have none.
func (s statistic) figure(load string, turns [2][][]float64) Figure {
	side := func(turns [][]float64) (float64, *Range) {
		if s.overall {
			return s.of(slices.Concat(turns...)), nil
		}
		return summarize(perTurn(turns, s.of))
	}
	f := Figure{Load: load, Unit: s.unit, Turns: len(turns[0]), SamplesPerTurn: len(turns[0][0])} // the first has the fewest
	f.Value, f.ValueRange = side(turns[0])
	if len(turns[1]) > 0 {
		f.Peer = new(0.0)
		*f.Peer, f.PeerRange = side(turns[1])
	}
	switch all := ratios(perTurn(turns[0], s.of), perTurn(turns[1], s.of)); {
	case len(all) == 0:
	case s.overall:
		f.Ratio = new(f.Value / *f.Peer)
	default:
		f.Ratio = new(0.0)
		*f.Ratio, f.RatioRange = summarize(all)
	}
	return f
}

func quantile(q float64) func([]float64) float64 {
	return func(samples []float64) float64 {
		return rank(slices.Sorted(slices.Values(samples)), q)
	}
}

func median(samples []float64) float64 { return quantile(0.5)(samples) }

func total(samples []float64) (sum float64) {
	for _, s := range samples {
		sum += s
	}
	return sum
}

func (o Options) configLoads() (loads []configLoad) {
	perSecond := []statistic{{"per second", median, false}}
	for _, p := range []configProtocol{configsByHTTP, configsByGRPC} {
		loads = append(loads,
			configLoad{p, "publish", (*configRun).publishes, 0, perSecond},
			configLoad{p, "read", (*configRun).reads, 0, perSecond},
			configLoad{p, "stale reads", (*configRun).staleReads, o.Samples, []statistic{{"of " + strconv.Itoa(o.Samples), total, true}}},
			configLoad{p, "publish to listener", (*configRun).notifications, max(o.Samples/10, 1), []statistic{{"p50 ms", median, false}, {"p99 ms", quantile(0.99), false}}},
		)
	}
	return append(loads, configLoad{configsByGRPC, fmt.Sprintf("publish to %d listeners", o.Listeners), (*configRun).fanOut, 0,
		[]statistic{{"p50 ms", median, false}, {"max ms", quantile(1), true}}})
}

func (o Options) validateConfigs() error {
	var bad []error
	if o.Samples < 1 || o.Samples > 1_000_000 {
		bad = append(bad, fmt.Errorf("--samples %d: must be from 1 to 1000000", o.Samples))
	}
	if o.Listeners < 1 || o.Listeners > maxClients {
		bad = append(bad, fmt.Errorf("--listeners %d: must be from 1 to %d", o.Listeners, maxClients))
	}
	return errors.Join(append(bad, o.validateTurns())...)
}

// Configs runs OpConfigs. A request that fails ends it. What it published is deleted.
func Configs(ctx context.Context, o Options, progress io.Writer) ([]Figure, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	var figures []Figure
	prefix := o.Prefix
	for i, load := range o.configLoads() {
		o.Prefix = prefix + "-" + strconv.Itoa(i)
		samples, err := load.inTurns(ctx, o, progress)
		if err != nil {
			return nil, err
		}
		for _, s := range load.figures {
			figures = append(figures, s.figure(load.String(), samples))
		}
	}
	return figures, nil
}

func (l configLoad) String() string { return l.protocol.name + " " + l.name }

// inTurns returns the samples of each side, turn by turn.
func (l configLoad) inTurns(ctx context.Context, o Options, progress io.Writer) (samples [2][][]float64, err error) {
	for turn := range o.Turns {
		n := (l.samples + turn) / o.Turns // the turns' shares add up
		for side, opts := range o.sides() {
			if len(opts.Addrs) == 0 || l.samples > 0 && n == 0 {
				continue
			}
			opts.Prefix += "-" + strconv.Itoa(turn*2+side)
			got, err := l.turn(ctx, opts, n)
			if err != nil {
				return samples, fmt.Errorf("%s at %s: %w", l, opts.Addrs[0], err)
			}
			fmt.Fprintf(progress, "%s at %s, turn %d of %d: %.1f (%s)\n", l, opts.Addrs[0], turn+1, o.Turns, l.figures[0].of(got), l.figures[0].unit)
			samples[side] = append(samples[side], got)
		}
	}
	return samples, nil
}

func (l configLoad) turn(ctx context.Context, o Options, n int) ([]float64, error) {
	r := &configRun{run: &run{opts: o, fleet: newFleet(o)}, protocol: l.protocol}
	defer r.fleet.close()
	if err := r.fleet.login(ctx); err != nil {
		return nil, err
	}
	samples, err := l.measure(r, ctx, n)
	if ctx.Err() != nil {
		err = fmt.Errorf("the run was cut off: %w", context.Cause(ctx))
	}
	return samples, errors.Join(err, r.finish())
}
