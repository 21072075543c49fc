package migrate

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// directGroup has a service for each version of an MCP server. Its persistent instances are the DIRECT endpoints.
const directGroup = "mcp-endpoints"

// directEndpoints are the only persistent instances that the bridge follows. They are part of a version whose keys it copies,
// and that version would be unusable without them.
type directEndpoints struct {
	*migration
	// copied has the addresses that each service had in Nacos when it was last copied.
	copied map[apiv1.ServiceKey][]string
}

// directEvent is one line of the output of --follow --configs.
type directEvent struct {
	Time time.Time `json:"time"`
	// Event is copied or deleted.
	Event string `json:"event"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

func (e directEvent) render(t *output.Text) {
	t.Line("%s %s %s %s", output.Cell(e.Time), e.Event, e.Kind, e.Name)
}

// follow copies the services whose addresses have changed in a reading of Nacos, and makes no request if there is none.
func (d directEndpoints) follow(ctx context.Context, theirs plan.Snapshot, failures problems) {
	due := map[apiv1.ServiceKey][]string{}
	for _, in := range theirs.Instances {
		if in.Group == directGroup && !in.Ephemeral {
			due[in.ServiceKey] = append(due[in.ServiceKey], address(in.InstanceKey))
		}
	}
	maps.DeleteFunc(due, func(key apiv1.ServiceKey, addresses []string) bool {
		slices.Sort(addresses)
		return slices.Equal(d.copied[key], addresses)
	})
	if len(due) == 0 {
		return
	}
	keys := slices.SortedFunc(maps.Keys(due), plan.CompareServices)
	refused, err := d.copyServices(ctx, keys)
	for _, key := range keys {
		if err == nil && refused[key] == nil {
			d.copied[key] = due[key]
		}
	}
	for _, key := range keys {
		err = cmp.Or(err, refused[key])
	}
	if err != nil && ctx.Err() == nil {
		failures["copy the endpoints of MCP servers"] = err
	}
}

// copyServices adds what has never been copied, and removes an address that it has seen Nacos replace. So it restores nothing
// that was deleted in rollcall, keeps what was registered there, and a source that has lost its data takes no endpoint away.
// refused has the errors that concern one service.
func (d directEndpoints) copyServices(ctx context.Context, keys []apiv1.ServiceKey) (refused map[apiv1.ServiceKey]error, _ error) {
	var from inventory
	refused = map[apiv1.ServiceKey]error{}
	for _, key := range keys {
		read, err := d.readService(ctx, key)
		if err != nil {
			return nil, err
		}
		read[0].addTo(&from.Inventory)
		refused[key] = read[0].refusal
	}
	inUse := map[apiv1.ServiceKey]bool{}
	for _, in := range from.Instances {
		inUse[in.ServiceKey] = true
	}
	s, err := d.survey(ctx, from)
	if err != nil {
		return nil, err
	}
	for _, it := range s.items {
		q := it.Request().Query
		key := apiv1.ServiceKey{Namespace: q.Get("namespace"), Group: q.Get("group"), Service: q.Get("service")}
		seen := slices.Contains(d.copied[key], net.JoinHostPort(registry.BareIP(q.Get("ip")), q.Get("port")))
		if inUse[key] && (it.Creates() && !it.recorded || it.Removes() && seen && it.recorded && !it.kept) {
			refused[key] = cmp.Or(refused[key], d.copyItem(ctx, s, it))
		}
	}
	if !s.record.Exists() { // a record that began here would claim to know all that an import has copied
		return refused, nil
	}
	return refused, s.record.Save(context.WithoutCancel(ctx))
}

func (d directEndpoints) copyItem(ctx context.Context, s *survey, it item) error {
	r := &copied{Source: d.source.Product()}
	if err := d.writeItem(ctx, s, it, r); err != nil {
		return err
	} else if len(r.Failed) > 0 {
		return errors.New(it.Kind + " " + it.Name + ": " + r.Failed[0].Error)
	}
	line := directEvent{time.Now().UTC(), "copied", it.Kind, it.Name}
	if it.Removes() {
		line.Event = "deleted"
	}
	return d.Stream(line, line.render)
}
