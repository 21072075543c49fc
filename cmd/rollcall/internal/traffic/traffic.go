// Package traffic holds the commands that change which instances get calls: registrations, overrides, drains, and
// namespaces with their fallbacks. They plan a change, stop at harm, and can wait for the consumers.
package traffic

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command {
	return []*cobra.Command{newRegister(), newDeregister(), newSet(), newDrain(), newUndrain(), newNamespaces()}
}

// findInstance completes a key whose cluster or port may be missing to the one instance that
// matches it.
func findInstance(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) (apiv1.Instance, error) {
	found, err := api.List[apiv1.Instance](ctx, s.API, api.Path("instances"), api.InstanceQuery(key))
	found = preferSpelling(found, key.IP, func(in apiv1.Instance) string { return in.IP })
	switch {
	case err != nil:
		return apiv1.Instance{}, err
	case len(found) == 0:
		return apiv1.Instance{}, cmp.Or(inspect.UnlessBorrowed(ctx, s, key), inspect.NotFound(ctx, s, key))
	case len(found) > 1:
		return apiv1.Instance{}, ambiguous(key, len(found))
	}
	return found[0], nil
}

// preferSpelling keeps the items whose IP is spelled as ip, if there are any, or else as ip in the brackets that IP:PORT loses.
// A search finds an address in any spelling, and two spellings can be two instances.
func preferSpelling[T any](found []T, ip string, ipOf func(T) string) []T {
	for _, text := range []string{ip, "[" + ip + "]"} {
		if exact := slices.DeleteFunc(slices.Clone(found), func(item T) bool { return ipOf(item) != text }); len(exact) > 0 {
			return exact
		}
	}
	return found
}

func ambiguous(key apiv1.InstanceKey, matches int) error {
	return cli.Usagef("%s matches %d instances: add the port or --cluster", inspect.InstanceName(key), matches)
}

// write is a change of the resource with exactly this key, also if its port is 0.
func write(method, resource string, key apiv1.InstanceKey, body any) api.Request {
	return api.Request{Method: method, Path: api.Path(resource), Query: api.ExactInstanceQuery(key), Body: body}
}
