package traffic

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func newDrain() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "drain [SERVICE] [IP[:PORT]]",
		GroupID: cli.GroupChange,
		Short:   "Take an instance, a host or all that a selector matches out of traffic",
		Long: `Hide an instance from consumers with an override; its client keeps running. The drain ends
with --undo, after --for, or when the instance is deregistered. Most clients deregister at a
clean shutdown, so a normal restart ends the drain; a crash or a reconnect does not.

With an address alone, or --ip, drain that host in all services that you may read, in one step:
with -A in all namespaces, or with -n in one. That drain and its undo leave alone what somebody
drained separately.

A drain stops if a live consumer would have no instance, or a service fewer than its minimum.
Confirm that at a terminal, or pass the --allow that the message names.

A selector in place of an address sets a standing drain: -m, --inside, --outside, --cluster,
--not-cluster or --all. It excludes present and future instances, also across their restarts, until
--for has passed or the same selector is given with --undo. All its terms must match, but several
values of one field are alternatives. SERVICE or --group narrows it, and -A sets it in each
namespace that exists now. A value that no instance has needs confirmation.`,
		Example: `  rollcall drain orders 10.0.0.1:8080 --for 30m --reason "heap dump" --wait
  rollcall drain orders 10.0.0.1:8080 --undo
  rollcall drain 10.0.0.1 -A --dry-run
  rollcall drain --ip 10.0.0.1 -A --reason "kernel upgrade"
  rollcall drain -n prod -m zone=a --for 2h --reason "power work" --wait
  rollcall drain -n test --outside 10.0.0.0/8 --reason "no laptops"`,
	}
	e, f := newEdit(cmd), cmd.Flags()
	e.enabled, e.drains = new(false), true
	back := f.Bool("undo", false, "end the drain; other overridden values stay")
	ip := f.String("ip", "", "all instances at this `address`, in any service")
	port := f.Uint16("port", 0, "without SERVICE, only those at this `port`")
	var selector drainSelector
	inspect.ScopedWrite(cmd, awaiting(func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) (err error) {
		named := f.NArg() > 0
		addressAlone := f.NArg() == 1 && !f.Changed("ip") && isAddress(f.Arg(0))
		if addressAlone && len(selector.terms()) > 0 {
			s.Note("Beside a selector, %q is the name of a service. For a host, use --ip.", f.Arg(0))
		} else if addressAlone {
			named = false
			key.ServiceKey = inspect.ServiceOf(s, nil)
			*ip = f.Arg(0)
		}
		switch {
		case len(selector.terms()) > 0:
			parsed, err := selector.parse(key.ServiceKey)
			if err != nil {
				return err
			}
			return standingDrain{s, e, parsed, *back}.run(ctx)
		case named && (f.NArg() < 2 || f.Changed("ip") || f.Changed("port") || f.Changed("all-namespaces")), !named && *ip == "":
			return cli.Usagef("%s needs either SERVICE IP[:PORT] without --port and -A, or an IP alone or with --ip, or a selector such as -m zone=a: see %s --help",
				cmd.Name(), cmd.CommandPath())
		case !named:
			if key.IP, key.Port, err = inspect.ParseAddress(*ip); err != nil {
				return err
			}
			if *port != 0 && key.Port != 0 && *port != key.Port {
				return cli.Usagef("--ip %s and --port %d name different ports", *ip, *port)
			}
			key.Port = max(key.Port, *port)
			return hostDrain{s, e, key, *back}.run(ctx)
		case *back:
			return e.undo(ctx, s, key, false)
		}
		return e.apply(ctx, s, key)
	}))
	f.Lookup("all-namespaces").Usage = "without SERVICE or with a selector, in all namespaces that you may read"
	selector.addTo(f)
	return cmd
}

// newUndrain makes the command that stands for drain --undo.
func newUndrain() *cobra.Command {
	cmd := newDrain()
	cmd.Use, cmd.Short, cmd.Long = "undrain [SERVICE] [IP[:PORT]]", "End a drain, as drain --undo does", ""
	cmd.Example = "  rollcall undrain orders 10.0.0.1:8080\n  rollcall undrain --ip 10.0.0.1 -A\n  rollcall undrain -m zone=a"
	undo := cmd.Flags().Lookup("undo")
	undo.Hidden, cmd.Flags().Lookup("for").Hidden = true, true
	cmd.PreRunE = func(*cobra.Command, []string) error { return undo.Value.Set("true") }
	return cmd
}

// sendDrain drains an instance or, with DELETE, ends that.
func sendDrain(ctx context.Context, s *cli.Session, method string, key apiv1.InstanceKey, limit time.Duration, host bool) (out apiv1.DrainResult, err error) {
	r := write(method, "drain", key, nil)
	maps.Copy(r.Query, api.Query("reason", s.Reason(), "host", strconv.FormatBool(host)))
	if method == http.MethodPut {
		r.Body = apiv1.DrainSpec{For: apiv1.Duration(limit)}
	}
	err = s.API.Do(ctx, r, &out)
	return out, err
}

// endsBefore reports whether a drain that begins now with a time limit ends before an override.
func endsBefore(limit time.Duration, o apiv1.Override) bool {
	return limit > 0 && (o.Until.IsZero() || time.Now().Add(limit).Before(o.Until))
}

func (e *edit) drainOne(ctx context.Context, s *cli.Session, old apiv1.Override) error {
	r, err := sendDrain(ctx, s, http.MethodPut, old.InstanceKey, e.limit, false)
	if err != nil {
		return err
	}
	values := inspect.Overridden(cmp.Or(r.Override, &old).OverrideValues, nil)
	if e.limit > 0 {
		values += " for " + e.limit.String()
	}
	noteMirrors(ctx, s, old.Namespace)
	verb := "Set"
	if e.drains {
		verb = "Drained"
		defer e.noteEnd(s)
	}
	return s.Done(r.Result, "%s %s: %s%s", verb, inspect.InstanceName(old.InstanceKey), values, unchanged(r.Result))
}

func undrainOne(ctx context.Context, s *cli.Session, old apiv1.Override) error {
	r, err := sendDrain(ctx, s, http.MethodDelete, old.InstanceKey, 0, false)
	if err != nil {
		return err
	}
	if !r.Changed {
		return s.Done(r.Result, "There is no drain of %s (no change)", inspect.InstanceName(old.InstanceKey))
	}
	left := cmp.Or(r.Override, &apiv1.Override{})
	if values := inspect.Overridden(left.OverrideValues, nil); values != "" {
		return s.Done(r.Result, "Ended the drain of %s: %s%s", inspect.InstanceName(old.InstanceKey), values, inspect.Remaining(left.Until))
	}
	return s.Done(r.Result, "Cleared the override of %s", inspect.InstanceName(old.InstanceKey))
}

func unchanged(r apiv1.Result) string {
	if r.Changed {
		return ""
	}
	return " (no change)"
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

// isAddress reports whether text is IP or IP:PORT, with no host name in place of the IP.
func isAddress(text string) bool {
	ip, _, _ := inspect.ParseAddress(text) // empty after an error
	_, err := netip.ParseAddr(registry.BareIP(ip))
	return err == nil
}
