package loadgen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

// OpFleet starts a fleet of applications at any server that speaks Nacos 2. Each opens a gRPC
// connection, registers an instance and subscribes to ten other services.
const OpFleet = "fleet"

const (
	// minApps fill an application's own service and those that it subscribes to.
	minApps = (1 + subscriptionsPerApp) * instancesPerService
	// spareFiles are what the process may have open besides the applications' sockets.
	spareFiles = 64
	// removalTimeout exceeds the 30 s after which a session expires if its close was lost.
	removalTimeout = 45 * time.Second
)

// FleetReport is what a fleet start saw.
type FleetReport struct {
	Op    string `json:"op"`
	Nodes int    `json:"nodes"`
	// Conns is how many applications started at a time.
	Conns int `json:"conns"`
	Apps  int `json:"apps"`
	// Seconds last until every application held its lists, or the run gave up.
	Seconds float64 `json:"seconds"`
	// Done applications got the full list of each of their services. The others are Failed.
	Done         int     `json:"done"`
	Failed       int     `json:"failed"`
	FirstFailure string  `json:"firstFailure,omitempty"`
	PerSecond    float64 `json:"perSecond"`
	// The latencies are of one application's start, from its dial to the response to its last
	// subscription. They leave out the wait for its lists, which depends on its place in the order.
	Samples int     `json:"samples"`
	P50Ms   float64 `json:"p50Ms"`
	P99Ms   float64 `json:"p99Ms"`
	MaxMs   float64 `json:"maxMs"`
	// PushesPerSubscription counts the pushes that arrived within Seconds.
	PushesPerSubscription float64 `json:"pushesPerSubscription"`
}

// validateFleet takes the process's limit on open files; 0 means none.
func (o Options) validateFleet(openFiles uint64) error {
	var bad []error
	if o.Apps < minApps || o.Apps > maxClients || o.Apps%instancesPerService != 0 {
		bad = append(bad, fmt.Errorf("--apps %d: must be a multiple of %d from %d to %d", o.Apps, instancesPerService, minApps, maxClients))
	} else if need := uint64(o.Apps + spareFiles); openFiles != 0 && openFiles < need {
		bad = append(bad, fmt.Errorf("--apps %d: needs %d open files, and the limit is %d; raise it (ulimit -n) or lower --apps", o.Apps, need, openFiles))
	}
	if o.Wait < 100*time.Millisecond || o.Wait > time.Hour {
		bad = append(bad, fmt.Errorf("--wait %s: must be from 100ms to 1h", o.Wait))
	}
	return errors.Join(bad...)
}

// Fleet runs OpFleet and blocks until its connections are closed, which removes its instances. If
// applications fail, it returns the report as well as an error.
func Fleet(ctx context.Context, o Options, progress io.Writer) (FleetReport, error) {
	if err := o.Validate(); err != nil {
		return FleetReport{}, err
	}
	return startFleet(ctx, o, progress)
}

// NoNode reports whether Fleet failed because a node does not respond, or does not listen at its gRPC address.
func NoNode(err error) bool {
	return !errors.Is(err, context.Canceled) && (errors.As(err, new(*url.Error)) || errors.Is(err, errNoGRPC))
}

var errNoGRPC = errors.New("nothing listens at the gRPC address; check --grpc-addr")

// fleetStart is one run of OpFleet. Application i connects to node i, modulo the nodes, and
// registers instance i.
type fleetStart struct {
	*run
	addrs   []string
	clients connections
	lists   *heldLists
}

func startFleet(ctx context.Context, o Options, progress io.Writer) (FleetReport, error) {
	addrs, err := o.grpcAddrs()
	if err != nil {
		return FleetReport{}, err
	}
	o.Instances = o.Apps
	f := &fleetStart{
		run:   &run{opts: o, fleet: newFleet(o), progress: progress},
		addrs: addrs, clients: make(connections, o.Apps), lists: newHeldLists(o.Apps),
	}
	defer f.fleet.close()
	if err := f.fleet.login(ctx); err != nil {
		return FleetReport{}, err
	}
	if err := f.fleet.reach(ctx); err != nil {
		return FleetReport{}, err
	}
	report, err := f.startAll(ctx)
	f.clients.close()
	if err == nil {
		err = f.awaitRemoval(ctx, &report)
	}
	if ctx.Err() != nil {
		return FleetReport{}, fmt.Errorf("the run was cut off: %w", context.Cause(ctx))
	}
	return report, err
}

// startAll ends at the first start that fails, since that application's service cannot become full.
func (f *fleetStart) startAll(ctx context.Context) (FleetReport, error) {
	stop := f.report("starting applications")
	defer stop()
	order := rand.New(rand.NewPCG(1, 2)).Perm(f.opts.Apps) // the same for every run and server
	var done, pushes int
	t := f.drive(ctx, loop{
		workers: f.opts.Conns, n: len(order), stopOnFailure: true,
		send: func(ctx context.Context, i, _ int) error { return f.start(ctx, order[i]) },
		after: func(failed bool) {
			if !failed {
				f.lists.await(ctx, f.opts.Wait)
			}
			done, pushes = f.lists.counts()
		},
	})
	r := FleetReport{
		Op: OpFleet, Nodes: len(f.addrs), Conns: f.opts.Conns, Apps: f.opts.Apps,
		Seconds: t.took.Seconds(), Done: done, Failed: f.opts.Apps - done, PerSecond: float64(done) / t.took.Seconds(),
		PushesPerSubscription: float64(pushes) / float64(max(t.done, 1)*f.lists.each),
	}
	r.Samples = len(t.latencies)
	r.P50Ms, r.P99Ms, r.MaxMs = percentiles(t.latencies)
	var err error
	switch {
	case t.first != nil:
		err = fmt.Errorf("an application failed to start after %d of %d had: %w\n%w", t.done, r.Apps, t.first, f.diagnose(ctx, t.first))
	case r.Failed > 0:
		err = fmt.Errorf("%d of %d applications lack a full list %s after the last one started (--wait)", r.Failed, r.Apps, f.opts.Wait)
	default:
		return r, nil
	}
	r.FirstFailure = err.Error()
	return r, err
}

// diagnose finds the likely cause of a failed start.
func (f *fleetStart) diagnose(ctx context.Context, failure error) error {
	if err := f.fleet.reach(ctx); NoNode(err) {
		return fmt.Errorf("a node no longer responds: %w", err)
	}
	// gRPC keeps only the text of the cause. A dial also fails for lack of files or ports on this side.
	if text := failure.Error(); strings.Contains(text, "while dialing") && strings.Contains(text, "refused") {
		return errNoGRPC
	}
	return errors.New("check the gRPC address and the server's limit on connections")
}

// instance is what an application registers. In a mixed fleet, no two of a service's ten have the same metadata.
func (f *fleetStart) instance(app int) simclient.Instance {
	in := simclient.Instance{IP: ipOf(app), Port: 8080}
	if f.opts.mixed {
		in.Metadata = map[string]string{"zone": fmt.Sprint("z", app%3), "version": fmt.Sprint("1.", app%4)}
	}
	return in
}

// start makes the calls of one application, one after the other.
func (f *fleetStart) start(ctx context.Context, app int) error {
	client, err := f.fleet.connect(ctx, simclient.Options{
		Addr: f.addrs[app%len(f.addrs)], Pushed: func(hosts []simclient.Instance) { f.lists.pushed(app, hosts) },
	})
	if err != nil {
		return err
	}
	f.clients[app] = client
	if err := client.Register(ctx, f.fleet.service(app), f.instance(app)); err != nil {
		return err
	}
	for _, service := range f.lists.servicesOf(app) {
		hosts, err := client.Subscribe(ctx, f.fleet.service(service*instancesPerService))
		if err != nil {
			return err
		}
		f.lists.received(app, hosts)
	}
	return nil
}

// awaitRemoval returns when no node lists an instance of the fleet, so that the next run has the
// server to itself. A failure also goes into the report.
func (f *fleetStart) awaitRemoval(ctx context.Context, report *FleetReport) error {
	err := settleWithin(ctx, removalTimeout, func() error {
		for node, addr := range f.opts.Addrs {
			missing, err := f.fleet.missing(ctx, node)
			if err != nil {
				return fmt.Errorf("check that the instances are gone: %w", err)
			}
			if left := f.opts.Apps - missing; left > 0 {
				return fmt.Errorf("%s still lists %d instances %s after their connections closed", addr, left, removalTimeout)
			}
		}
		return nil
	})
	if err != nil {
		report.FirstFailure = err.Error()
	}
	return err
}
