// Package inspect holds the commands that show services, instances and their clients, with the subcommands for a
// service's settings and for rebalancing. Package traffic reads its arguments and words its results with the exported functions.
package inspect

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command {
	return []*cobra.Command{
		newProblems(), newApps(), newServices(), newService(), newInstances(), newOverrides(), newClients(), newSubscribers(), newAI(),
		newWatch(), newEvents(), newExplain(),
	}
}

// Action is a command's body. key holds the flags of scoped and the arguments SERVICE and
// IP[:PORT]; what the user left out is zero, except for the default namespace and the
// default group of a named service.
type Action func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error

// scoped makes cmd a remote command whose arguments name a service and perhaps an instance.
// If SERVICE is not required, the command is a list and gets --all-namespaces.
func scoped(cmd *cobra.Command, run Action) *cobra.Command {
	return withScope(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if err := s.NoteNamespaceNames(ctx, key.Namespace); err != nil {
			return err
		}
		return run(ctx, s, key)
	})
}

// ScopedWrite makes cmd a remote command that changes the service or instance of its arguments. It stops at a doubtful namespace.
func ScopedWrite(cmd *cobra.Command, run Action) *cobra.Command {
	cli.AddNamespaceStops(cmd)
	return withScope(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if err := s.CheckNamespace(ctx, key.Namespace); err != nil {
			return err
		}
		return run(ctx, s, key)
	})
}

func withScope(cmd *cobra.Command, run Action) *cobra.Command {
	f := cmd.Flags()
	f.StringP("namespace", "n", "", "namespace `id`; default: the context's, or public ("+cli.EnvNamespace+")")
	f.StringP("group", "g", "", "group `name`; a named service is in DEFAULT_GROUP unless it is written GROUP@@NAME")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	if !strings.Contains(cmd.Use, " SERVICE") {
		f.BoolP("all-namespaces", "A", false, "list all namespaces")
	}
	completions := []cobra.CompletionFunc{cli.Complete(serviceNames), cli.Complete(addresses)}
	completions = completions[:strings.Count(cmd.Use, " ")]
	if len(completions) == 2 {
		f.String("cluster", "", "`name` of the instance's cluster within the service")
	}
	cmd.ValidArgsFunction = cli.Positional(completions...)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		key, err := keyOf(s, args)
		if err != nil {
			return err
		}
		return run(ctx, s, key)
	})
}

func keyOf(s *cli.Session, args []string) (key apiv1.InstanceKey, err error) {
	key.ServiceKey = ServiceOf(s, args)
	key.Cluster, _ = s.Cmd.Flags().GetString("cluster") // empty for a command without the flag
	if len(args) > 1 {
		key.IP, key.Port, err = ParseAddress(args[1])
	}
	return key, err
}

// namespaceOf is "" for all namespaces.
func namespaceOf(s *cli.Session) string {
	f := s.Cmd.Flags()
	if all, _ := f.GetBool("all-namespaces"); all {
		return ""
	}
	return cmp.Or(f.Lookup("namespace").Value.String(), os.Getenv(cli.EnvNamespace), s.Saved.Namespace, registry.DefaultNamespace)
}

// ServiceOf reads -n, -g and the first argument, which is NAME or GROUP@@NAME.
func ServiceOf(s *cli.Session, args []string) (key apiv1.ServiceKey) {
	f := s.Cmd.Flags()
	key.Namespace = namespaceOf(s)
	key.Group = f.Lookup("group").Value.String()
	if len(args) > 0 {
		key.Group, key.Service = cmp.Or(key.Group, registry.DefaultGroup), args[0]
		// Any other use of @@ goes to the API whole, which would split the rest again.
		if parts := strings.Split(args[0], "@@"); len(parts) == 2 && !slices.Contains(parts, "") {
			key.Group, key.Service = parts[0], parts[1]
		}
	}
	return key
}

// ParseAddress reads IP or IP:PORT; an IPv6 address with a port needs brackets.
func ParseAddress(text string) (ip string, port uint16, err error) {
	if _, err := netip.ParseAddr(registry.BareIP(text)); err == nil || !strings.Contains(text, ":") {
		return text, 0, nil
	}
	ip, digits, err := net.SplitHostPort(text)
	n, badPort := strconv.ParseUint(digits, 10, 16)
	if err != nil || badPort != nil || ip == "" || n == 0 {
		return "", 0, cli.Usagef("address %q: must be IP:PORT or [IPv6]:PORT with a port from 1 to 65535", text)
	}
	return ip, uint16(n), nil
}

// Address spells IP:PORT, or the IP alone for port 0.
func Address(ip string, port uint16) string {
	if port == 0 {
		return ip
	}
	return net.JoinHostPort(registry.BareIP(ip), strconv.Itoa(int(port)))
}

// InstanceName spells an instance as the arguments SERVICE IP:PORT do.
func InstanceName(k apiv1.InstanceKey) string {
	return strings.TrimSpace(spell.Service(k.ServiceKey) + " " + Address(k.IP, k.Port))
}

// Within adds the columns that scope leaves open, NAMESPACE and SERVICE, to a listing.
func Within[T any](scope apiv1.ServiceKey, l cli.Listing[T], key func(T) apiv1.ServiceKey) cli.Listing[T] {
	lead := func(namespace, service any, rest []any) (cells []any) {
		if scope.Namespace == "" {
			cells = append(cells, namespace)
		}
		if scope.Service == "" {
			cells = append(cells, service)
		}
		return append(cells, rest...)
	}
	where := "."
	if scope.Namespace != "" {
		where = " in namespace " + scope.Namespace + "; -A lists all namespaces."
	}
	return cli.Listing[T]{
		Header: lead("NAMESPACE", "SERVICE", l.Header), Empty: l.Empty + where,
		Row:  func(item T) []any { return lead(key(item).Namespace, spell.Service(key(item)), l.Row(item)) },
		Name: l.Name,
		// Also in a list of one service, since drain takes an address alone for all services at it.
		Service: func(item T) string { return spell.ServiceIn(scope.Namespace, key(item)) },
	}
}

// withFlags adds the named flags that the user set to query, under their own names.
func withFlags(s *cli.Session, query url.Values, names ...string) url.Values {
	for _, name := range names {
		f := s.Cmd.Flags().Lookup(name)
		if !f.Changed {
			continue
		}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			query[name] = list.GetSlice()
		} else {
			query.Set(name, f.Value.String())
		}
	}
	return query
}

// EditMetadata returns a copy of metadata after edits: KEY=VALUE sets a key, KEY- removes it.
func EditMetadata(metadata map[string]string, edits []string) (map[string]string, error) {
	edited := map[string]string{}
	maps.Copy(edited, metadata)
	for _, edit := range edits {
		if key, value, found := strings.Cut(edit, "="); found && key != "" {
			edited[key] = value
		} else if key, found := strings.CutSuffix(edit, "-"); found {
			delete(edited, key)
		} else {
			return nil, cli.Usagef("--metadata %q: must be KEY=VALUE, or KEY- to remove a key", edit)
		}
	}
	return edited, nil
}

func serviceNames(ctx context.Context, s *cli.Session, _ []string, _ string) ([]string, error) {
	scope := ServiceOf(s, nil)
	return cli.Names(ctx, s, "services", api.ServiceQuery(scope), func(svc apiv1.Service) string {
		if scope.Group != "" {
			return svc.Service
		}
		return spell.Service(svc.ServiceKey)
	})
}

func addresses(ctx context.Context, s *cli.Session, args []string, _ string) ([]string, error) {
	return cli.Names(ctx, s, "instances", api.ServiceQuery(ServiceOf(s, args)),
		func(in apiv1.Instance) string { return Address(in.IP, in.Port) })
}
