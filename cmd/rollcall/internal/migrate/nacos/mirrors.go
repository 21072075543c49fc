package nacos

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// almostOne replaces the weight 1 in an update on r-nacos, which takes 1 for "unchanged".
const almostOne = 1.0000001

// Traits returns the limits of the server as a holder of mirrors.
func (c *Client) Traits() plan.Traits {
	return plan.Traits{
		ServingOnly: true, OnePerEndpoint: c.edition != nacos1, StickyMetadata: c.edition == rnacos,
		Overlay: c.hasConnections() && !c.rollcall.Load(),
	}
}

// Read lists all instances of the namespaces that Services selects. A service that the server
// refuses is unread, and does not fail the others. Read connects if that has not succeeded yet.
func (c *Client) Read(ctx context.Context, scope []string, more ...string) (plan.Snapshot, error) {
	if err := c.connectOnce(ctx); err != nil {
		return plan.Snapshot{}, err
	}
	keys, err := c.Services(ctx, scope, more...)
	if err != nil {
		return plan.Snapshot{}, err
	}
	lists, failures := make([][]plan.Instance, len(keys)), make([]error, len(keys))
	err = api.Each(ctx, keys, func(ctx context.Context, i int, k apiv1.ServiceKey) error {
		if _, lists[i], failures[i] = c.Service(ctx, k); IsRefusal(failures[i]) {
			return nil
		}
		return failures[i]
	})
	s := plan.Snapshot{Unread: map[apiv1.ServiceKey]error{}}
	for i, k := range keys {
		if s.Instances = append(s.Instances, lists[i]...); failures[i] != nil {
			s.Unread[k] = failures[i]
		}
	}
	return s, err
}

func (c *Client) instancePath() string { return c.route("/ns/instance", "/client/ns/instance") }

func (c *Client) instanceParams(k apiv1.InstanceKey) url.Values {
	return c.params(k.ServiceKey,
		"clusterName", k.Cluster, "ip", k.IP, "port", strconv.Itoa(int(k.Port)), "ephemeral", "true")
}

// Apply makes a change, unless a client has registered the address meanwhile. Nacos has no
// conditional write, so Apply reads the address again directly before it writes.
func (c *Client) Apply(ctx context.Context, change plan.Change) (applied bool, err error) {
	if err := c.limiter.Wait(ctx); err != nil { // for the write: nothing may wait after the check
		return false, err
	}
	present, err := c.recheck(ctx, change.InstanceKey)
	switch {
	case err != nil:
		return false, err
	case c.edition == rnacos && change.Action == plan.Create && len(present) > 0 && !present[0].Enabled:
		return false, errors.New("the address is disabled in r-nacos")
	case !change.Allowed(present):
		return false, nil
	case change.Action == plan.Correct || change.Action == plan.Adopt && c.Traits().Overlay:
		err = c.replaceOverlay(ctx, change.Instance)
		return err == nil, err
	}
	method, params := http.MethodDelete, c.instanceParams(change.InstanceKey)
	if change.Action != plan.Remove {
		if c.edition == rnacos && change.Weight == 1 && len(present) > 0 && present[0].Weight != 1 {
			change.Weight = almostOne
		}
		method, params = http.MethodPost, with(params,
			"weight", strconv.FormatFloat(change.Weight, 'f', -1, 64), "metadata", encode(change.Metadata))
	}
	_, err = c.send(ctx, method, c.instancePath(), params)
	if err == nil && c.edition == rnacos && change.Action == plan.Create {
		// A new instance gets the metadata that its address had last. Only an update replaces it.
		_, err = c.send(ctx, method, c.instancePath(), params)
	}
	return err == nil, err
}

// replaceOverlay makes Nacos show the registered metadata of an address, with the weight and state of in.
// No route deletes an overlay.
func (c *Client) replaceOverlay(ctx context.Context, in plan.Instance) error {
	_, err := c.send(ctx, http.MethodPut, c.route("/ns/instance", "/admin/ns/instance"), with(c.instanceParams(in.InstanceKey),
		"weight", strconv.FormatFloat(in.Weight, 'f', -1, 64), "enabled", strconv.FormatBool(in.Enabled), "metadata", "{}"))
	return err
}

// recheck reads at least the instances at the address of k.
func (c *Client) recheck(ctx context.Context, k apiv1.InstanceKey) ([]plan.Instance, error) {
	if c.edition != rnacos {
		_, all, err := c.Service(ctx, k.ServiceKey)
		return all, err
	}
	var h host // only this route of r-nacos shows a disabled instance and the true health
	err := c.get(ctx, c.instancePath(), c.instanceParams(k), &h)
	if e, ok := errors.AsType[*Error](err); ok && e.Message == "error" { // its answer for an unknown instance
		return nil, nil
	}
	return List{[]host{h}}.Instances(k.ServiceKey), err
}

// Beat renews a mirror. It changes no value of an instance that a client has taken over.
func (c *Client) Beat(ctx context.Context, mirror plan.Instance) error {
	method, path, params := http.MethodPut, "/v1/ns/instance/beat", c.instanceParams(mirror.InstanceKey)
	switch c.edition {
	case nacos3:
		method, path, params = http.MethodPost, c.instancePath(), with(params, "heartBeat", "true")
	case rnacos: // any beat registers an unknown instance there, so it must carry the mark
		params.Set("beat", encode(map[string]any{
			"ip": mirror.IP, "port": mirror.Port, "weight": mirror.Weight, "metadata": mirror.Metadata,
		}))
	}
	_, err := c.send(ctx, method, path, params)
	return err
}

func encode(v any) string {
	text, _ := json.Marshal(v) // the values were decoded from JSON
	return string(text)
}
