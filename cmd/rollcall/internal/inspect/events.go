package inspect

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// followInterval separates two polls of the timeline.
const followInterval = time.Second

// eventPage is the most events that one request asks for.
const eventPage = 1000

func newEvents() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "events [SERVICE] [IP[:PORT]]",
		GroupID: cli.GroupInspect,
		Short:   "Show what happened to services and instances, oldest first",
		Example: `  rollcall events orders
  rollcall events -A --kind evicted --since 1h
  rollcall events --follow -o json
  rollcall events -A --summary --since 10m   # all that has changed`,
	})
	f := cmd.Flags()
	f.String("kind", "", "only events of this `kind`, such as registered, unhealthy, evicted or override-set")
	f.String("since", "", "only events after this `time`: RFC 3339, or a duration such as 15m")
	f.String("ip", "", "only events of instances at this `address`")
	limit := f.Uint16("limit", 50, "show the newest `N` events; 0 shows all")
	follow := f.BoolP("follow", "f", false, "keep printing new events; JSON is then one object a line")
	summary := f.Bool("summary", false, "add outages, configurations and members, and show a rollout as one line; by default of the last 15 minutes")
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if *summary && (*follow || f.Changed("ip") || key.IP != "" || key.Cluster != "") {
			return cli.Usagef("--summary cannot follow, or select an address or a cluster")
		} else if *summary {
			return printChanges(ctx, s, withFlags(s, api.ServiceQuery(key.ServiceKey), "kind", "since"), int(*limit))
		}
		filter := withFlags(s, api.InstanceQuery(key), "kind", "since", "ip")
		found, err := readTimeline(ctx, s, filter, int(*limit))
		if err != nil {
			return err
		}
		events := found.Items
		if *follow {
			if found.Next != "" {
				s.NoteCut(len(events), "past events")
			}
			return followEvents(ctx, s, key.ServiceKey, filter, events)
		}
		if found.Next != "" {
			defer s.NoteCut(len(events), "events")
		}
		defer noteDropped(s, found.CompleteSince)
		defer noteUnknownService(ctx, s, key.ServiceKey, len(events))
		return eventListing(key.ServiceKey).Print(s, events)
	})
}

// readTimeline returns the newest events, oldest first, with the other fields of the last page. limit is 0 for all.
func readTimeline(ctx context.Context, s *cli.Session, filter url.Values, limit int) (apiv1.Events, error) {
	query, events := maps.Clone(filter), []apiv1.Event{}
	for {
		var page apiv1.Events
		query.Set("limit", strconv.Itoa(min(cmp.Or(max(limit-len(events), 0), eventPage), eventPage)))
		if err := s.API.Get(ctx, api.Path("events"), query, &page); err != nil {
			return page, err
		}
		if events = append(events, page.Items...); page.Next == "" || len(events) == limit {
			slices.Reverse(events)
			page.Items = events
			return page, nil
		}
		query.Set("cursor", page.Next)
	}
}

// followEvents prints past and then what comes after it. Sequence numbers are the same on
// all nodes, so a change of node neither loses nor repeats an event.
func followEvents(ctx context.Context, s *cli.Session, scope apiv1.ServiceKey, filter url.Values, past []apiv1.Event) error {
	show := func(events []apiv1.Event) error {
		for _, e := range events {
			filter.Set("after", strconv.FormatUint(e.Seq, 10))
			err := s.Stream(e, func(t *output.Text) {
				t.Row(e.Time, e.Namespace, spell.Service(e.ServiceKey), Address(e.IP, e.Port), e.Summary)
				eventListing(scope).AddName(t, e)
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
		found, err := readTimeline(ctx, s, filter, 0)
		return followInterval, cmp.Or(err, show(found.Items))
	})
}

func eventListing(scope apiv1.ServiceKey) cli.Listing[apiv1.Event] {
	return Within(scope, cli.Listing[apiv1.Event]{
		Header: []any{"TIME", "ADDRESS", "KIND", "EVENT"},
		Name:   func(e apiv1.Event) string { return Address(e.IP, e.Port) },
		Row:    func(e apiv1.Event) []any { return []any{e.Time, Address(e.IP, e.Port), e.Kind, e.Summary} },
		Empty:  "No events found",
	}, func(e apiv1.Event) apiv1.ServiceKey { return e.ServiceKey })
}
