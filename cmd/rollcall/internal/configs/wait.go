package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// rolloutInterval lies between two looks at the listeners.
	rolloutInterval = 200 * time.Millisecond
	// memberTimeout is how long a wait goes on for a member that does not respond. One that is down or
	// partitioned keeps no clients, and must not fail every deployment.
	memberTimeout = 5 * time.Second
)

func addWait(cmd *cobra.Command) { cli.AddWait(cmd, "every listener holds the new content") }

// arrival is a configuration whose listeners should hold what they are served. Each of grays should reach some.
type arrival struct {
	key   apiv1.ConfigKey
	grays []apiv1.ConfigGray
}

// with adds a gray content, unless that is nil.
func (a arrival) with(gray *apiv1.ConfigGray) arrival {
	if gray != nil {
		a.grays = append(a.grays, *gray)
	}
	return a
}

// await does what --wait asks for.
func (s session) await(ctx context.Context, k apiv1.ConfigKey) error {
	return s.awaitAll(ctx, []arrival{{key: k}})
}

func (s session) awaitAll(ctx context.Context, arrivals []arrival) error {
	keys := make([]apiv1.ConfigKey, len(arrivals))
	for i, a := range arrivals {
		keys[i] = a.key
	}
	timeout, wanted := s.Wait()
	if len(keys) == 0 || !wanted {
		return nil
	}
	start := time.Now()
	rollouts := make([]apiv1.ConfigRollout, len(keys))
	err := api.Each(ctx, keys, func(ctx context.Context, i int, k apiv1.ConfigKey) error {
		for {
			r, err := s.rollout(ctx, k, maxNamed)
			arrived := r.Current == r.Total && (len(r.Unanswered) == 0 || time.Since(start) > memberTimeout)
			if err == nil && arrived && r.Total > len(r.Listeners) { // to see who has a gray content
				r, err = s.rollout(ctx, k, allListeners)
				arrived = r.Current == r.Total
			}
			if rollouts[i] = r; err != nil || arrived || time.Since(start) > timeout {
				return err
			}
			if !api.Pause(ctx, rolloutInterval) {
				return ctx.Err()
			}
		}
	})
	if errors.Is(err, api.ErrUnavailable) { // whose exit code would say that nothing was changed
		return cli.Exitf(cli.ExitDiffers, "cannot tell which listeners hold the content: %v", err)
	} else if err != nil {
		return err
	}
	for i, a := range arrivals {
		r := rollouts[i]
		for _, gray := range a.grays {
			matches := func(l apiv1.ConfigListener) bool { return l.Gray != nil && l.Gray.Name == gray.Name }
			if r.Total == len(r.Listeners) && !slices.ContainsFunc(r.Listeners, matches) {
				return cli.Exitf(cli.ExitDiffers, "the gray content %s (%s) reaches no listener: 0 of %d get it, so nobody tries it.\n"+
					"rollcall configs listeners %s -n %s -o yaml shows their addresses, tags and labels", gray.Name, audience(gray), r.Total, name(a.key), a.key.Namespace)
			}
		}
	}
	return s.reportArrival(keys, rollouts, timeout)
}

func (s session) reportArrival(keys []apiv1.ConfigKey, rollouts []apiv1.ConfigRollout, timeout time.Duration) error {
	var behind, unanswered []string
	total, current, gray := 0, 0, 0
	for i, r := range rollouts {
		total, current = total+r.Total, current+r.Current
		if len(r.Unanswered) > 0 {
			unanswered = r.Unanswered
		}
		for _, l := range r.Listeners {
			if !l.Current {
				behind = append(behind, output.Escape(fmt.Sprintf("%s on %s holds %s of %s", address(l), l.Node, holds(l), name(keys[i]))))
			} else if l.Gray != nil {
				gray++
			}
		}
	}
	s.noteUnanswered(unanswered)
	switch {
	case current < total:
		return cli.Exitf(cli.ExitDiffers, "after %s the content has not reached %d of %s:\n  %s",
			timeout, total-current, output.Count(total, "listener"), cli.SomeOf(behind, total-current, "\n  "))
	case total == 0:
		s.Note("No client listens.")
	case gray > 0:
		s.Note("%d of %s up to date: %d with a gray content, %d without.", current, output.Count(total, "listener"), gray, total-gray)
	default:
		s.Note("%d of %s up to date.", current, output.Count(total, "listener"))
	}
	return nil
}
