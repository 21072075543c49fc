package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// defaultTimeout outlasts the wait for a consumer that falls silent: a node needs up to 30 s to notice, and counts on it for 90 s more.
	defaultTimeout = 3 * time.Minute
	// firstHold is after how long a wait says who it is waiting for.
	firstHold = 2 * time.Second
	// longestHold bounds one request of a wait, so that the loss of its node is noticed.
	longestHold = 5 * time.Second
	// retryPause follows a request that no node has served.
	retryPause = 500 * time.Millisecond
	// mostNamed is the highest limit of the route.
	mostNamed = 1000

	waitHelp = `--wait returns when no consumer's SDK has a drained or deregistered instance any more, and after
other changes when each has the change. It fails if the change is undone or a service becomes
unavailable meanwhile, and names the consumers that it leaves out.
It also covers the clusters that mirror the namespace; --ignore links limits it to this one.
It cannot see DNS caches, or a cache behind the SDK: by default Spring Cloud LoadBalancer keeps
lists for 35 s, and Dubbo delays a change by up to 5 s.`
)

func addWait(cmd *cobra.Command) {
	cmd.Long += "\n\n" + waitHelp
	cli.AddWait(cmd, "every consumer has a list with the change", defaultTimeout)
	cmd.Flags().StringArray("ignore", nil, "with --wait, leave out these `consumers`: silent, app=NAME, agent=NAME, network=CIDR, or those of other clusters with links or link=NAME; a name may contain *; repeatable")
	cli.CompleteFlag(cmd, "ignore", cli.Words("silent", "app=", "agent=", "network=", "links", "link="))
}

// awaiting wraps an action that calls await. It checks the flags before any change, and prints the result for scripts
// after the wait, so that one document has both.
func awaiting(run inspect.Action) inspect.Action {
	return func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		_, wanted := s.Wait()
		switch _, err := waits.ParseIgnore(ignored(s)); {
		case err != nil:
			return cli.Usagef("--%w", err)
		case !wanted && len(ignored(s)) > 0:
			return cli.Usagef("--ignore needs --wait")
		case !wanted, s.Format == output.Table:
			return run(ctx, s, key)
		}
		var result any
		s.Deferred = &result
		err := run(ctx, s, key)
		s.Deferred = nil
		if result == nil {
			return err
		}
		return errors.Join(err, s.Print(result, nil))
	}
}

func ignored(s *cli.Session) []string {
	rules, _ := s.Cmd.Flags().GetStringArray("ignore")
	return rules
}

// intent is what a command has done to some instances.
type intent interface {
	// removes reports whether it takes them out of the lists.
	removes() bool
	// holds reports whether it is in force for an instance that is registered.
	holds(*apiv1.Instance) bool
}

// removal is the intent of a deregistration, and of a drain.
type removal struct{}

func (removal) removes() bool                 { return true }
func (removal) holds(in *apiv1.Instance) bool { return !in.Enabled }

// undrain is the intent to end a drain.
type undrain struct{ host bool }

func (undrain) removes() bool { return false }
func (u undrain) holds(in *apiv1.Instance) bool {
	return !drained(overrideOf(*in)) || u.host && in.Override.Drain != nil && !in.Override.Drain.Host
}

func (e *edit) removes() bool { return e.enabled != nil && !*e.enabled }

func (e *edit) holds(in *apiv1.Instance) bool {
	if e.removes() {
		return removal{}.holds(in)
	}
	now := overrideOf(*in)
	again, _ := e.after(now, "") // it was valid when it was sent
	return inspect.Overridden(again.OverrideValues, nil) == inspect.Overridden(now.OverrideValues, nil) && maps.Equal(again.Metadata, now.Metadata)
}

// wait is that of one command.
type wait struct {
	*cli.Session
	plan     *plans.Plan
	timeout  time.Duration
	deadline time.Time
	// announced lets only the first of several waits say who is behind.
	announced *sync.Once
}

// newWait begins now. It reports whether --wait was given.
func newWait(s *cli.Session, plan *plans.Plan) (w wait, wanted bool) {
	timeout, wanted := s.Wait()
	return wait{s, plan, timeout, time.Now().Add(timeout), new(sync.Once)}, wanted
}

// errFailed ends the waits for the other services.
var errFailed = errors.New("the propagation check has failed")

// await does what --wait asks for, after a change of some instances, which are sorted by service.
func await(ctx context.Context, s *cli.Session, plan *plans.Plan, did intent, instances ...apiv1.InstanceKey) error {
	w, wanted := newWait(s, plan)
	if !wanted {
		return nil
	}
	var services [][]apiv1.InstanceKey
	var rollouts []apiv1.Rollout
	for i, k := range instances {
		if i == 0 || k.ServiceKey != instances[i-1].ServiceKey {
			services, rollouts = append(services, nil), append(rollouts, apiv1.Rollout{ServiceKey: k.ServiceKey, Behind: []apiv1.Subscriber{}})
		}
		services[len(services)-1] = append(services[len(services)-1], k)
	}
	err := api.Each(ctx, services, func(ctx context.Context, i int, keys []apiv1.InstanceKey) error {
		return w.follow(ctx, &rollouts[i], api.Path("subscribers", "wait"), w.terms(did, keys))
	})
	if err == nil { // one service's change may have ended while the command waited for another
		err = api.Each(ctx, services, func(ctx context.Context, i int, keys []apiv1.InstanceKey) error {
			return w.verify(ctx, did, keys, &rollouts[i])
		})
	}
	return w.finish(ctx, rollouts, err)
}

// finish reports the last responses of a wait, and the error that ended it.
func (w wait) finish(ctx context.Context, rollouts []apiv1.Rollout, err error) error {
	s := w.Session
	if err == nil {
		w.recheck(ctx, rollouts)
	}
	if err != nil && !errors.Is(err, errFailed) {
		for i := range rollouts {
			waits.Require(&rollouts[i], waits.Pending(err.Error()))
		}
	}
	if s.Deferred != nil {
		*s.Deferred = withWaits(*s.Deferred, rollouts)
	}
	// The exit codes of these errors would say that nothing was changed.
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && !errors.Is(err, errFailed):
		return cli.Exitf(cli.ExitDiffers, "the change is made, but it is unknown which consumers have it: %v", err)
	}
	return reportRollouts(s, rollouts, w.timeout)
}

// recheck takes the success of a wait back if a service has become unavailable meanwhile.
func (w wait) recheck(ctx context.Context, rollouts []apiv1.Rollout) {
	if slices.ContainsFunc(rollouts, func(r apiv1.Rollout) bool { return !r.Done }) {
		return
	}
	service, failure := w.plan.Recheck(ctx)
	if failure == "" {
		return
	}
	covers := func(r apiv1.Rollout) bool {
		return r.ServiceKey == service || r.Service == "" && r.Namespace == service.Namespace
	}
	i := max(slices.IndexFunc(rollouts, covers), 0) // a borrower has no wait of its own
	waits.Require(&rollouts[i], waits.Refuted(failure).As(plans.NoLongerServes))
}

// follow asks until the wait ends, and leaves the last response in last. A revision in last is the one to wait for.
func (w wait) follow(ctx context.Context, last *apiv1.Rollout, path string, query url.Values) error {
	revision, known := last.Revision, false
	for hold := firstHold; ; hold = longestHold {
		r, err := w.ask(ctx, path, query, revision, known, hold)
		if err == nil {
			known = known || r.Revision != 0 // a failure ends the loop
			*last = r
			revision = cmp.Or(revision, r.Revision)
		}
		switch {
		case r.Failure != "":
			return errFailed
		case r.Done, !time.Now().Before(w.deadline):
			return err
		case err == nil:
			w.announced.Do(func() { noteAwaited(w.Session, r, w.deadline) })
		case !errors.Is(err, api.ErrUnavailable), !clock.Sleep(ctx, retryPause):
			return err
		}
	}
}

// terms are the parameters for some instances of one service.
func (w wait) terms(did intent, keys []apiv1.InstanceKey) url.Values {
	k := keys[0]
	terms := api.ServiceQuery(k.ServiceKey)
	terms["ignore"] = ignored(w.Session)
	if !did.removes() {
		return terms
	}
	// Several instances of one service share their IP, and were selected by what else they have in common.
	if slices.ContainsFunc(keys, func(other apiv1.InstanceKey) bool { return other.Port != k.Port }) {
		k.Port = 0
	}
	if !slices.ContainsFunc(keys, func(other apiv1.InstanceKey) bool { return other.Cluster != k.Cluster }) {
		terms.Set("cluster", k.Cluster)
	}
	terms.Set("instance", inspect.Address(k.IP, k.Port))
	return terms
}

func (w wait) ask(ctx context.Context, path string, query url.Values, revision uint64, known bool, hold time.Duration) (r apiv1.Rollout, err error) {
	hold = min(max(time.Until(w.deadline), 0), hold)
	query.Set("timeout", hold.Round(time.Millisecond).String())
	query.Set("revision", strconv.FormatUint(revision, 10))
	query.Set("limit", strconv.Itoa(mostNamed))
	header := http.Header{apiv1.WholeTimeoutHeader: {w.timeout.String()}, apiv1.KnownHeader: {strconv.FormatBool(known)}}
	// Beyond the hold, a node may need two looks of 2 s at a member that does not respond.
	err = w.API.Do(ctx, api.Request{Path: path, Query: query, Header: header, Hold: hold + 4*time.Second, Local: true}, &r)
	return r, err
}

// verify fails a wait whose change is no longer in force.
func (w wait) verify(ctx context.Context, did intent, keys []apiv1.InstanceKey, r *apiv1.Rollout) error {
	present, err := inspect.ListInstances(ctx, w.Session, api.InstanceQuery(apiv1.InstanceKey{ServiceKey: keys[0].ServiceKey, IP: keys[0].IP}))
	for _, in := range present {
		if !slices.Contains(keys, in.InstanceKey) || did.holds(&in) {
			continue
		}
		why := fmt.Sprintf("%s was changed again during the propagation check", inspect.InstanceName(in.InstanceKey))
		var events apiv1.Events
		if w.API.Do(ctx, api.Request{Path: api.Path("events"), Query: api.InstanceQuery(in.InstanceKey)}, &events) == nil && len(events.Items) > 0 {
			why += ": " + events.Items[0].Summary
		}
		waits.Require(r, waits.Refuted(why))
	}
	return err
}
