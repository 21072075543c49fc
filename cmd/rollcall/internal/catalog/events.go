package catalog

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// followInterval separates two polls of the timeline.
const followInterval = time.Second

func newEvents() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "events [SERVICE] [IP[:PORT]]",
		GroupID: cli.GroupInspect,
		Short:   "Show what happened to services and instances, oldest first",
		Example: `  rollcall events orders
  rollcall events -A --kind evicted --since 1h
  rollcall events --follow -o json`,
	}
	f := cmd.Flags()
	f.String("kind", "", "only events of this `kind`, such as registered, unhealthy, evicted or override-set")
	f.String("since", "", "only events after this `time`: RFC 3339, or a duration such as 15m")
	f.String("ip", "", "only events of instances at this `address`")
	limit := f.Uint16("limit", 50, "show the newest `N` events; 0 shows all")
	follow := f.BoolP("follow", "f", false, "keep printing new events; JSON is then one object a line")
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		filter := withFlags(s, api.InstanceQuery(key), "kind", "since", "ip")
		events, err := readEvents(ctx, s, filter, int(*limit))
		if err != nil {
			return err
		}
		if *follow {
			return followEvents(ctx, s, filter, events)
		}
		defer noteUnknownService(ctx, s, key.ServiceKey, len(events))
		return eventListing(key.ServiceKey).Print(s, events)
	})
}

// readEvents returns the newest events, oldest first.
func readEvents(ctx context.Context, s *cli.Session, filter url.Values, limit int) ([]apiv1.Event, error) {
	events, err := api.First[apiv1.Event](ctx, s.API, api.Path("events"), filter, limit)
	slices.Reverse(events)
	return events, err
}

// followEvents prints past and then what comes after it. Sequence numbers are the same on
// all nodes, so a change of node neither loses nor repeats an event.
func followEvents(ctx context.Context, s *cli.Session, filter url.Values, past []apiv1.Event) error {
	show := func(events []apiv1.Event) error {
		for _, e := range events {
			filter.Set("after", strconv.FormatUint(e.Seq, 10))
			err := s.Stream(e, func(t *output.Text) {
				t.Row(e.Time, e.Namespace, serviceName(e.ServiceKey), address(e.IP, e.Port), e.Summary)
			})
			if err != nil {
				return err
			}
		}
		return nil
	}
	if err := show(past); err != nil {
		return err
	}
	return s.Follow(ctx, func() (time.Duration, error) {
		events, err := readEvents(ctx, s, filter, 0)
		return followInterval, cmp.Or(err, show(events))
	})
}

func eventListing(scope apiv1.ServiceKey) cli.Listing[apiv1.Event] {
	return within(scope, cli.Listing[apiv1.Event]{
		Header: []any{"TIME", "ADDRESS", "KIND", "EVENT"},
		Row:    func(e apiv1.Event) []any { return []any{e.Time, address(e.IP, e.Port), e.Kind, e.Summary} },
		Empty:  "No events found",
	}, func(e apiv1.Event) apiv1.ServiceKey { return e.ServiceKey })
}
