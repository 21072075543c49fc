package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newInstances() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "instances [SERVICE] [IP[:PORT]]",
		GroupID: cli.GroupInspect,
		Short:   "List instances with their health, last heartbeat, client and override",
		Long: `List instances as consumers see them. LEFT is the time until a silent instance is evicted.
LAST HEARTBEAT is empty after an election, until the new leader gets a heartbeat.
OWNER is what keeps it registered: a lease (heartbeats), a session (a gRPC connection) or nothing
(persistent). OVERRIDE shows an operator's values beside the client's own. SHARE is the instance's
part of the weights of all available ones. FALLBACK names the source of instances that a service
falls back to; -A lists them only at their source.`,
		Example: `  rollcall instances orders
  rollcall instances -A --ip 10.0.0.7
  rollcall instances --health unhealthy -m zone=eu --show-metadata`,
	})
	f := cmd.Flags()
	f.String("ip", "", "only instances at this `address`")
	f.Uint16("port", 0, "only instances at this `port`")
	f.String("health", "", "only instances in this `state`: healthy, unhealthy or disabled")
	f.String("owner", "", "only instances of this `kind`: lease, session or persistent")
	f.String("client", "", "only instances of the gRPC connection with this `id`")
	f.StringArrayP("metadata", "m", nil, "only instances with this `KEY=VALUE`; repeatable")
	metadata := f.Bool("show-metadata", false, "add the metadata to the table")
	veil := newVeil(cmd)
	cli.CompleteFlag(cmd, "health", cli.Words("healthy", "unhealthy", "disabled"))
	cli.CompleteFlag(cmd, "owner", cli.Words(apiv1.OwnerLease, apiv1.OwnerSession, apiv1.OwnerPersistent))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		filter := withFlags(s, api.InstanceQuery(key), "ip", "port", "health", "owner", "client", "metadata")
		instances, err := listWithBorrowed(ctx, s, key.ServiceKey, filter)
		if err != nil {
			return err
		}
		defer noteUnknownService(ctx, s, key.ServiceKey, len(instances))
		defer veil.note(s)
		return instanceListing(key.ServiceKey, instances, *metadata, veil).Print(s, instances)
	})
}

// ListInstances reads all that match a filter, in the order of SortByInstance.
func ListInstances(ctx context.Context, s *cli.Session, filter url.Values) ([]apiv1.Instance, error) {
	all, err := api.List[apiv1.Instance](ctx, s.API, api.Path("instances"), filter)
	return SortByInstance(all, func(in apiv1.Instance) apiv1.InstanceKey { return in.InstanceKey }), err
}

func instanceListing(scope apiv1.ServiceKey, all []apiv1.Instance, metadata bool, veil *veil) cli.Listing[apiv1.Instance] {
	l := cli.Listing[apiv1.Instance]{
		Header: []any{"ADDRESS", "CLUSTER", "STATE", "WEIGHT", "SHARE", "AGE", "LAST HEARTBEAT", "LEFT", "OWNER", "APP", "VERSION",
			"OVERRIDE"},
		Name:  func(in apiv1.Instance) string { return Address(in.IP, in.Port) },
		Row:   func(in apiv1.Instance) []any { return instanceRow(in, veil) },
		Empty: "No instances found",
	}
	if metadata {
		l.Header = append(l.Header, "METADATA")
		l.Row = func(in apiv1.Instance) []any { return append(instanceRow(in, veil), veil.over(in.Metadata)) }
	}
	l = l.WithOptional(borrowedHeader, all, func(in apiv1.Instance) string { return in.BorrowedFrom })
	return Within(scope, l, func(in apiv1.Instance) apiv1.ServiceKey { return in.ServiceKey })
}

func instanceRow(in apiv1.Instance, veil *veil) []any {
	var share, age, beat, left any
	var override []string
	if in.Share > 0 && !in.IgnoresWeight {
		share = Percent(in.Share)
	}
	if !in.RegisteredAt.IsZero() {
		age = time.Duration(in.Age).Truncate(time.Second)
	}
	if l := in.Lease; l != nil && l.TimeLeft != nil {
		beat, left = output.Age(l.LastBeat), time.Duration(*l.TimeLeft)
	}
	version := in.Metadata["version"]
	if in.Override != nil {
		override = append(override, veil.overridden(in.Override.OverrideValues, in.Registered)+Remaining(in.Override.Until))
	} else if len(in.Edited) > 0 {
		override = append(override, "Nacos API update of "+strings.Join(in.Edited, ", "))
	}
	if len(in.HeldBy) > 0 {
		override = append(override, "standing drain "+RuleLabels(in.HeldBy...))
	}
	return []any{
		Address(in.IP, in.Port), in.Cluster, state(in.Healthy, in.Enabled), in.Weight, share, age, beat, left, ownerOf(in),
		cmp.Or(in.Application, in.App), version, strings.Join(override, "; "),
	}
}

func state(healthy, enabled bool) string {
	text := "healthy"
	if !healthy {
		text = "unhealthy"
	}
	if !enabled {
		text += ",disabled"
	}
	return text
}

// Overridden lists the values of an override and, unless own is nil, the client's beside them.
func Overridden(o apiv1.OverrideValues, own *apiv1.Values) string {
	var parts []string
	client := cmp.Or(own, &apiv1.Values{})
	add := func(name string, value, registered any) {
		part := fmt.Sprintf("%s=%v", name, value)
		if own != nil && registered != "" {
			part += fmt.Sprintf(" (client: %v)", registered)
		}
		parts = append(parts, part)
	}
	if o.Enabled != nil {
		add("enabled", *o.Enabled, client.Enabled)
	}
	if o.Weight != nil {
		add("weight", *o.Weight, client.Weight)
	}
	for _, key := range slices.Sorted(maps.Keys(o.Metadata)) {
		add(key, o.Metadata[key], client.Metadata[key])
	}
	return strings.Join(parts, ", ")
}

// Remaining words the time that is left, such as " for 5m". It is empty without a limit.
func Remaining(until time.Time) string {
	if until.IsZero() {
		return ""
	}
	return " for " + output.Cell(time.Until(until))
}

// ownerOf names the link of a mirrored instance, which the API calls persistent.
func ownerOf(in apiv1.Instance) string {
	if in.Link != "" {
		return "link " + in.Link
	}
	return in.Owner
}

// Percent shows a share above 0 as that, however small.
func Percent(share float64) string {
	if share > 0 && share < 0.0005 {
		return "<0.1%"
	}
	return strconv.FormatFloat(share*100, 'f', 1, 64) + "%"
}
