package nativeconfigs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func (handlers) hold(c *call, _ *struct{}) (apiv1.ConfigHold, error) {
	held, err := c.configs.Held(c)
	if err != nil {
		return apiv1.ConfigHold{}, err
	}
	out := apiv1.ConfigHold{
		Set: held.Protection != configservice.Unprotected, AwaitsImport: held.Protection == configservice.UntilImport,
		Protection: apiv1.Protection(held.Protection), Copies: []apiv1.ConfigCopy{},
		Refused: held.Refused, Stops: releaseStops(held.Refused), Unanswered: held.Unanswered,
	}
	slices.SortFunc(held.Copies, func(a, b configservice.Listening) int {
		return cmp.Or(a.Key.Compare(b.Key), cmp.Compare(a.Address, b.Address))
	})
	for _, w := range slices.CompactFunc(held.Copies, func(a, b configservice.Listening) bool { return a.Key == b.Key }) {
		out.Copies = append(out.Copies, apiv1.ConfigCopy{ConfigKey: apiv1.ConfigKey(w.Key), Address: w.Address})
	}
	return out, nil
}

// namedListeners is how many addresses a stop names.
const namedListeners = 5

func releaseStops(refused []string) []apiv1.Stop {
	if len(refused) == 0 {
		return nil
	}
	names := strings.Join(refused[:min(len(refused), namedListeners)], ", ")
	if more := len(refused) - namedListeners; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return []apiv1.Stop{{Name: apiv1.WarnRefusedClient,
		Message: "the listeners at " + names + " are refused. Once they are let in, they delete their copies of configurations that the cluster lacks"}}
}

func (handlers) release(c *call, _ *struct{}) (apiv1.Result, error) {
	result, err := c.configs.Writer().ReleaseHold(c)
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}
