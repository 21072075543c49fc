package traffic

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// minBeatInterval bounds the rate of beats, whatever interval a node asks for.
const minBeatInterval = 100 * time.Millisecond

type registration struct {
	weight                     float64
	metadata                   []string
	app                        string
	persistent, disabled, keep bool
}

func newRegister() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "register SERVICE IP:PORT",
		GroupID: cli.GroupChange,
		Short:   "Register an instance; with --keep, send its heartbeats until stopped",
		Long: `Register an instance, or replace its registration. An ephemeral instance stays only while
something sends its heartbeats: --keep does that, registers again after an eviction, and
deregisters on Ctrl-C or SIGTERM. A --persistent instance stays, and the leader probes it.`,
		Example: `  rollcall register orders 10.0.0.1:8080 --keep -m version=1.4
  rollcall register db 10.0.0.9:5432 --persistent --weight 2`,
	})
	var r registration
	f := cmd.Flags()
	f.Float64Var(&r.weight, "weight", 1, weightHelp)
	f.StringArrayVarP(&r.metadata, "metadata", "m", nil, "`KEY=VALUE`; repeatable")
	f.StringVar(&r.app, "app", "", "`name` of the application")
	f.BoolVar(&r.persistent, "persistent", false, "keep the instance without heartbeats")
	f.BoolVar(&r.disabled, "disabled", false, "hide the instance from consumers")
	f.BoolVar(&r.keep, "keep", false, "send heartbeats until stopped, then deregister")
	plans.AddStops(cmd)
	return inspect.ScopedWrite(cmd, r.run)
}

func (r *registration) run(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	metadata, err := inspect.EditMetadata(nil, r.metadata)
	switch {
	case err != nil:
		return err
	case key.Port == 0:
		return cli.Usagef("address %q: needs a port, as in %s", key.IP, inspect.Address(key.IP, 8080))
	case r.keep && r.persistent:
		return cli.Usagef("--keep does not go with --persistent: a persistent instance needs no heartbeats")
	}
	spec := apiv1.InstanceSpec{Ephemeral: new(!r.persistent), Enabled: new(!r.disabled), Weight: &r.weight, App: r.app, Metadata: metadata}
	if err := passRegistration(ctx, s, key, spec); err != nil {
		return err
	}
	put := write(http.MethodPut, "instance", key, spec)
	if err := s.Change(ctx, put, "Registered %s", inspect.InstanceName(key)); err != nil {
		return err
	}
	if r.keep {
		return keep(ctx, s, key, put)
	}
	if !r.persistent {
		s.Note("The instance is evicted unless something sends its heartbeats: see --keep and --persistent.")
	}
	return nil
}

// passRegistration meets the stops of a registration, which may replace an instance that gets calls by one that does not.
func passRegistration(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, spec apiv1.InstanceSpec) error {
	intended := instanceChange{
		change: apiv1.PlannedChange{Instance: &apiv1.PlannedInstance{InstanceKey: key, InstanceSpec: spec}},
		repair: *spec.Enabled && *spec.Weight > 0 && len(spec.Metadata) == 0,
	}
	plan, err := intended.plan(ctx, s, false)
	if err != nil {
		return err
	}
	return plan.Pass()
}

// keep sends beats until ctx ends, and then deregisters.
func keep(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, put api.Request) error {
	s.Note("Sending heartbeats; Ctrl-C deregisters.")
	beat := api.Request{Method: http.MethodPost, Path: api.Path("instance", "beat"), Query: put.Query, Repeatable: true}
	err := s.Follow(ctx, func() (time.Duration, error) {
		var answer apiv1.Beat
		err := s.API.Do(ctx, beat, &answer)
		if api.IsNotFound(err) {
			if _, err = s.Write(ctx, put); err == nil {
				s.Note("The instance was gone; registered it again.")
			}
		}
		return max(time.Duration(answer.Interval), minBeatInterval), err
	})
	if err != nil {
		return err
	}
	result, err := s.Write(context.WithoutCancel(ctx), write(http.MethodDelete, "instance", key, nil))
	if err != nil && !api.IsNotFound(err) {
		return fmt.Errorf("deregister (the instance will be evicted instead): %w", err)
	}
	if result.Changed {
		s.Note("Deregistered %s", inspect.InstanceName(key))
	} else {
		s.Note("%s is not registered (no change)", inspect.InstanceName(key))
	}
	return nil
}

func newDeregister() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "deregister SERVICE IP[:PORT]",
		GroupID: cli.GroupChange,
		Short:   "Remove an instance",
		Long: `Remove an instance. A client that still runs may register it again: to take a live
instance out of traffic, use rollcall drain. The command stops where a drain would.`,
		Example: "  rollcall deregister db 10.0.0.9:5432 --reason decommissioned",
	})
	dryRun := cmd.Flags().Bool("dry-run", false, dryRunHelp)
	plans.AddGuard(cmd)
	addWait(cmd)
	return inspect.ScopedWrite(cmd, awaiting(func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		in, err := findInstance(ctx, s, key)
		if err != nil {
			return err
		}
		change := apiv1.PlannedChange{Instance: &apiv1.PlannedInstance{InstanceKey: in.InstanceKey}, Remove: true}
		intended := instanceChange{change: change}
		if *dryRun {
			return intended.print(ctx, s)
		}
		plan, err := intended.review(ctx, s)
		if err != nil {
			return err
		}
		remove := write(http.MethodDelete, "instance", in.InstanceKey, nil)
		if err := s.Remove(ctx, remove, "Deregistered %s", "%s is not registered", inspect.InstanceName(in.InstanceKey)); err != nil {
			return err
		}
		return await(ctx, s, plan, removal{}, in.InstanceKey)
	}))
}
