package api

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Mirrors are the namespaces that links write, by id.
type Mirrors map[string]*apiv1.Mirror

// MirrorsAmong picks them from a list of namespaces.
func MirrorsAmong(namespaces []apiv1.Namespace) Mirrors {
	all := Mirrors{}
	for _, n := range namespaces {
		if n.Mirror != nil {
			all[n.ID] = n.Mirror
		}
	}
	return all
}

// Mirrors has those in which the caller may read something.
func (c *Client) Mirrors(ctx context.Context) (Mirrors, error) {
	namespaces, err := List[apiv1.Namespace](ctx, c, Path("namespaces"), nil)
	return MirrorsAmong(namespaces), err
}

// KeepMirror keeps a mirror beyond its TTL for some time, or with 0 no longer.
func (c *Client) KeepMirror(ctx context.Context, id string, span time.Duration, reason string) (kept apiv1.KeptMirror, err error) {
	r := Request{Method: http.MethodPut, Path: Path("mirror", "keep"), Query: Query("namespace", id, "reason", reason), Body: apiv1.MirrorKeep{For: apiv1.Duration(span)}}
	err = c.Do(ctx, r, &kept)
	return kept, err
}

// OwnInstances lists the instances of some namespaces, or of all, without those of mirrors.
func (c *Client) OwnInstances(ctx context.Context, namespaces ...string) ([]apiv1.Instance, error) {
	all, err := ListIn[apiv1.Instance](ctx, c, Path("instances"), namespaces)
	return slices.DeleteFunc(all, func(in apiv1.Instance) bool { return in.Link != "" }), err
}

// SourceText names the source of a fallback in a plan.
func SourceText(source string, stale bool) string {
	if stale {
		return source + " (a stale mirror, whose instances may be gone)"
	}
	return source
}
