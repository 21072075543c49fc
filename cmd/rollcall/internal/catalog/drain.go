package catalog

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newDrain() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "drain [SERVICE] [IP[:PORT]]",
		GroupID: cli.GroupChange,
		Short:   "Take an instance, or all at an address, out of traffic while they stay registered",
		Long: `Hide an instance from consumers with an override; its client keeps running. The drain ends
with --undo, after --for, or when the instance is deregistered. Most clients deregister at a
clean shutdown, so a normal restart ends the drain; a crash or a reconnect does not.

With --ip in place of the arguments, drain that address in all services of the namespace that
you may read, or with -A of all namespaces. Draining the last serving instance of a service
needs confirmation.`,
		Example: `  rollcall drain orders 10.0.0.1:8080 --for 30m --reason "heap dump"
  rollcall drain orders 10.0.0.1:8080 --undo
  rollcall drain --ip 10.0.0.1 -A --reason "kernel upgrade"`,
	}
	e, f := newEdit(cmd), cmd.Flags()
	e.enabled = new(false)
	back := f.Bool("undo", false, "end the drain; other overridden values stay")
	ip := f.String("ip", "", "all instances at this `address`, in any service")
	port := f.Uint16("port", 0, "with --ip, only those at this `port`")
	scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) (err error) {
		switch named := f.NArg() > 0; {
		case named && (f.NArg() < 2 || f.Changed("ip") || f.Changed("port") || f.Changed("all-namespaces")), !named && *ip == "":
			return cli.Usagef("drain needs either SERVICE IP[:PORT] or --ip, which alone takes --port and -A: see %s --help", cmd.CommandPath())
		case !named:
			if key.IP, key.Port, err = parseAddress(*ip); err != nil {
				return err
			}
			if *port != 0 && key.Port != 0 && *port != key.Port {
				return cli.Usagef("--ip %s and --port %d name different ports", *ip, *port)
			}
			key.Port = max(key.Port, *port)
			return addressDrain{s, e, key}.run(ctx, *back)
		case *back:
			return e.undo(ctx, s, key, func(v *apiv1.OverrideValues) { v.Enabled = nil })
		}
		if err = e.apply(ctx, s, key, "Drained"); err == nil {
			e.noteEnd(s)
		}
		return err
	})
	f.Lookup("all-namespaces").Usage = "with --ip, in all namespaces"
	return cmd
}

// noteEnd tells a reader when a drain ends.
func (e *edit) noteEnd(s *cli.Session) {
	if s.Format != output.Table {
		return
	}
	limit := ""
	if e.limit > 0 {
		limit = ", after " + output.Cell(e.limit) + ","
	}
	s.Note("A drain ends with --undo%s or when the client deregisters, as most do at a clean shutdown.", limit)
}
