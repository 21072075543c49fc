package bridge

import (
	"context"
	"net/http"

	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Rollcall is a rollcall cluster as a Registry.
type Rollcall struct {
	API *api.Client
	// Limiter paces the changes.
	Limiter *rate.Limiter
}

// Traits returns no limits.
func (Rollcall) Traits() plan.Traits { return plan.Traits{} }

// Read lists the instances of the namespaces in scope, or of all, without those that a link has copied.
func (r Rollcall) Read(ctx context.Context, scope []string, _ ...string) (s plan.Snapshot, err error) {
	all, err := r.API.OwnInstances(ctx, scope...)
	for _, in := range all {
		s.Instances = append(s.Instances, plan.FromRollcall(in))
	}
	return s, err
}

// Apply makes a change only if the instance still has the revision that was read, so it never
// touches what a client has registered since. That also makes the request safe to repeat.
func (r Rollcall) Apply(ctx context.Context, c plan.Change) (applied bool, err error) {
	if err := r.Limiter.Wait(ctx); err != nil {
		return false, err
	}
	request := api.Request{
		Method: http.MethodDelete, Path: api.Path("instance"), Query: api.ExactInstanceQuery(c.InstanceKey),
		Header: api.IfMatch(c.Revision), Repeatable: true,
	}
	request.Query.Set("reason", string(c.Action)+" a mirror of "+c.Mark)
	if c.Action != plan.Remove {
		request.Method = http.MethodPut
		request.Body = apiv1.InstanceSpec{
			Weight: &c.Weight, Enabled: &c.Enabled, Healthy: &c.Healthy, Metadata: c.Metadata,
		}
	}
	if err = r.API.Do(ctx, request, nil); api.Status(err) == http.StatusPreconditionFailed {
		return false, nil
	}
	return err == nil, err
}

// Beat renews a mirror. One that is gone is no error: the next round creates it.
func (r Rollcall) Beat(ctx context.Context, mirror plan.Instance) error {
	err := r.API.Do(ctx, api.Request{
		Method: http.MethodPost, Path: api.Path("instance", "beat"),
		Query: api.ExactInstanceQuery(mirror.InstanceKey), Repeatable: true,
	}, nil)
	if api.IsNotFound(err) {
		return nil
	}
	return err
}
