package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/loadgen"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

const benchHelp = `Put load on a running cluster and report rates and latencies.

register     registers new instances, at most --instances of them
reregister   registers the same instances again
beat, list   sends their heartbeats, or lists them
live         sends heartbeats for --instances every --interval for --duration, as a fleet at rest
             does, and reports by how much the Raft index moved (0 is right; the comparison of
             digests that the registrations before it are owed may add 1) and how many were
             shown unhealthy (0 is right)
grpc         connects --instances gRPC clients, each of which registers one instance and
             subscribes to its service; then makes --rate changes a second and measures the
             time until subscribers on other nodes have them
grpc-idle    connects such clients and lets them rest for --duration, with a health check every
             --interval; reports log entries, memory and CPU of the nodes (run 3m or longer for
             exact memory); then drops all connections and makes them again at once
fleet        starts --apps applications at any server that speaks Nacos 2, --conns at a time in
             a fixed shuffled order; each opens a gRPC connection, registers one instance and
             subscribes to ten other services; ends when all have the full lists of those, and
             fails if some do not within --wait after the last start
compare      puts registrations, lists and pushes over HTTP and gRPC on --addr and on --peer,
             any server that speaks Nacos, in --turns of --duration; reports the medians of
             the turns' rates and ratios, with their ranges; with --apps it then starts two
             fleets on each as often: one of equal instances, one of mixed zones and versions
configs      measures the configuration service of any server that speaks Nacos, over HTTP and
             gRPC with contents of 1 KiB: publishes and reads a second; stale reads on another
             node after --samples publishes; the time from a publish to a listener on another
             node, and to the last of --listeners; with --peer also that server, and ratios;
             each is the median of --turns, but stale reads and max ms cover all turns

A table shows percentiles only of at least 100 samples, and otherwise the median and the slowest.

What a run registers or publishes is removed at its end, also when it is interrupted. Where a login is
needed, name an account with --user and put its password into the environment variable
ROLLCALL_PASSWORD.`

const benchExamples = `  rollcall bench register --addr n1:8848,n2:8848,n3:8848
  rollcall bench live --instances 10000 --duration 5m
  rollcall bench grpc --addr n1:8848,n2:8848,n3:8848 -o json
  rollcall bench grpc-idle --instances 5000 --duration 5m
  rollcall bench fleet --apps 5000 --conns 200
  rollcall bench compare --addr n1:8848 --peer nacos1:8848
  rollcall bench configs --addr n1:8848,n2:8848,n3:8848 --duration 2s`

func newBench() *cobra.Command {
	var o loadgen.Options
	cmd := &cobra.Command{
		Use: "bench LOAD", Short: "Put load on a cluster and report rates and latencies", GroupID: cli.GroupCluster,
		Long: benchHelp, Example: benchExamples, ValidArgsFunction: cli.Words(loadgen.Ops...),
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.Addrs, "addr", []string{"127.0.0.1:8848"}, "HTTP `addresses` of the nodes, comma separated")
	f.StringSliceVar(&o.GRPCAddrs, "grpc-addr", nil, "their gRPC `addresses` (default: each port plus 1000)")
	f.IntVar(&o.Conns, "conns", 64, "requests in flight or applications starting, spread over the nodes")
	f.DurationVar(&o.Duration, "duration", 10*time.Second, "how long to measure")
	f.IntVar(&o.Instances, "instances", 10_000, "instances, ten in a service; unless it is set gRPC loads take 1000, compare 60000")
	f.DurationVar(&o.Interval, "interval", 5*time.Second, "time between heartbeats (live) or health checks (grpc-idle)")
	f.IntVar(&o.Rate, "rate", 100, "changes a second (grpc)")
	f.IntVar(&o.Apps, "apps", 2000, "applications, a multiple of 10 from 110 (fleet); compare starts a fleet only if this is set")
	f.DurationVar(&o.Wait, "wait", 30*time.Second, "how long applications may lack their lists after the last start (fleet, compare)")
	f.StringSliceVar(&o.Peer.Addrs, "peer", nil, "HTTP `addresses` of the other server's nodes (compare, configs)")
	f.StringSliceVar(&o.Peer.GRPCAddrs, "peer-grpc-addr", nil, "their gRPC `addresses` (default: each port plus 1000)")
	f.IntVar(&o.Turns, "turns", 3, "runs of each load on each server (compare, configs)")
	f.IntVar(&o.Samples, "samples", 10_000, "reads after a publish, and ten times the timed notifications (configs)")
	f.IntVar(&o.Listeners, "listeners", 5000, "gRPC connections that listen to one key (configs)")
	f.StringVar(&o.User, "user", os.Getenv("ROLLCALL_USER"),
		"account `name`, its password in ROLLCALL_PASSWORD (ROLLCALL_USER)")
	return cli.Local(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		o.Op, o.Prefix, o.Password = args[0], "bench-"+strconv.Itoa(os.Getpid()), os.Getenv("ROLLCALL_PASSWORD")
		o.SetDefaults(f.Changed)
		if err := o.Validate(); err != nil {
			return cli.Usagef("%w", err)
		}
		if o.Op == loadgen.OpCompare {
			rows, err := loadgen.Compare(ctx, o, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			return s.Print(rows, func(t *output.Text) { showComparison(t, rows) })
		}
		if o.Op == loadgen.OpFleet {
			report, err := loadgen.Fleet(ctx, o, cmd.ErrOrStderr())
			if loadgen.NoNode(err) {
				err = cli.Exitf(cli.ExitUnavailable, "%w", err)
			}
			if report.Apps == 0 { // nothing was measured
				return err
			}
			return errors.Join(err, s.Print(report, func(t *output.Text) { showFleets(t, []string{report.Op}, report) }))
		}
		if o.Op == loadgen.OpConfigs {
			figures, err := loadgen.Configs(ctx, o, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			return s.Print(figures, func(t *output.Text) { showFigures(t, figures) })
		}
		report, err := loadgen.Run(ctx, o, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		return s.Print(report, func(t *output.Text) { showBench(t, report) })
	})
}

func showComparison(t *output.Text, rows []loadgen.Comparison) {
	t.Row("LOAD", "ROLLCALL/S", "PEER/S", "RATIO")
	for _, r := range rows {
		t.Row(r.Load, ranged(&r.Rollcall, r.RollcallRange), ranged(&r.Peer, r.PeerRange), ranged(&r.Ratio, r.RatioRange))
	}
	for _, r := range rows {
		if r.RollcallFleet != nil {
			fleet := strings.TrimSuffix(r.Load, " start")
			t.Line("")
			showFleets(t, []string{fleet + ", rollcall", fleet + ", peer"}, *r.RollcallFleet, *r.PeerFleet)
		}
	}
}

func showFleets(t *output.Text, names []string, reports ...loadgen.FleetReport) {
	t.Row("LOAD", "NODES", "CONNS", "SECONDS", "DONE", "FAILED", "APPS/S", "P50 MS", "P99 MS", "MAX MS", "PUSHES/SUBSCRIPTION")
	for i, r := range reports {
		t.Row(names[i], r.Nodes, r.Conns, fmt.Sprintf("%.1f", r.Seconds), r.Done, r.Failed, fmt.Sprintf("%.0f", r.PerSecond),
			percentile(r.P50Ms, r.Samples), percentile(r.P99Ms, r.Samples), latency(r.MaxMs), fmt.Sprintf("%.2f", r.PushesPerSubscription))
	}
	for i, r := range reports {
		showMedianOfFew(t, names[i], r.P50Ms, r.Samples)
	}
}

// ofFewSamples is what the percentiles of a turn amount to below loadgen.MinSamples.
var ofFewSamples = map[string]string{"p50 ms": "median ms", "p99 ms": "slowest of a turn, ms"}

func showFigures(t *output.Text, figures []loadgen.Figure) {
	t.Row("LOAD", "UNIT", "VALUE", "PEER", "RATIO", "TURNS", "SAMPLES/TURN")
	for _, f := range figures {
		if f.SamplesPerTurn < loadgen.MinSamples {
			f.Unit = cmp.Or(ofFewSamples[f.Unit], f.Unit)
		}
		t.Row(f.Load, f.Unit, ranged(&f.Value, f.ValueRange), ranged(f.Peer, f.PeerRange), ranged(f.Ratio, f.RatioRange), f.Turns, f.SamplesPerTurn)
	}
}

// ranged formats a figure with the range of its turns. Either may be nil.
func ranged(n *float64, turns *loadgen.Range) string {
	switch {
	case n == nil:
		return "-"
	case turns == nil:
		return number(*n)
	}
	return fmt.Sprintf("%s (%s to %s)", number(*n), number(turns.Min), number(turns.Max))
}

func number(n float64) string {
	if n >= 100 || n == math.Trunc(n) {
		return fmt.Sprintf("%.0f", n)
	}
	return fmt.Sprintf("%.2f", n)
}

func showBench(t *output.Text, whole loadgen.Report) {
	rows := whole.Phases
	if rows == nil {
		rows = []loadgen.Report{whole}
	}
	t.Row("LOAD", "NODES", "CONNS", "SECONDS", "DONE", "FAILED", "PER SECOND", "P50 MS", "P99 MS", "MAX MS",
		"INDEX +", "UNHEALTHY")
	failure := ""
	for _, r := range rows {
		t.Row(r.Op, r.Nodes, r.Conns, fmt.Sprintf("%.1f", r.Seconds), r.Done, r.Failed, fmt.Sprintf("%.0f", r.PerSecond),
			percentile(r.P50Ms, r.Samples), percentile(r.P99Ms, r.Samples), latency(r.MaxMs), r.IndexGrowth, r.Unhealthy)
		failure = cmp.Or(failure, r.FirstFailure)
	}
	for _, r := range rows {
		showMedianOfFew(t, r.Op, r.P50Ms, r.Samples)
	}
	if w := whole.Writes; w != nil {
		f := fmt.Sprintf
		t.Line("")
		t.Row("FORWARD MS", "COMMIT MS", "APPEND MS", "WRITES/ENTRY", "WRITES/APPEND", "LOG B/WRITE", "CPU US/WRITE")
		t.Row(f("%.2f", w.ForwardMs), f("%.2f", w.CommitMs), f("%.2f", w.AppendMs), f("%.1f", w.WritesPerEntry),
			f("%.1f", w.WritesPerAppend), f("%.0f", w.LogBytesPerWrite), f("%.0f", w.CPUMicrosPerWrite))
	}
	if c := whole.Cost; c != nil {
		t.Line("memory of all nodes per connection: %.1f KiB live, %.1f KiB resident", c.LiveKiB, c.ResidentKiB)
		t.Line("log entries at rest: %d, besides %d for the comparison of replicas", c.OtherEntries, c.DigestChecks)
		t.Line("CPU of all nodes at rest: %.1f %% of a core, renewals at most %.2f %%", c.CPUPercent, c.RenewalPercent)
	}
	if failure != "" {
		t.Line("first failure: %s", failure)
	}
}

// percentile formats milliseconds, or a dash if the samples are too few.
func percentile(ms float64, samples int) string {
	if samples < loadgen.MinSamples {
		return "-"
	}
	return latency(ms)
}

func showMedianOfFew(t *output.Text, load string, ms float64, samples int) {
	if 0 < samples && samples < loadgen.MinSamples {
		t.Line("%s: too few samples for percentiles; the median of %d is %s ms", load, samples, latency(ms))
	}
}

// latency formats milliseconds; a load that measures none shows a dash.
func latency(ms float64) string {
	if ms == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", ms)
}
