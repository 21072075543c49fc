package native

import (
	"context"
	"iter"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Linker is the node's part in links between clusters; package linker documents the methods.
type Linker interface {
	waiting.Links
	Status() apiv1.Links
	Unreachable(ctx context.Context, namespaces []string) []string
	Check(context.Context) apiv1.LinkFindings
	End(name string, mayRead func(namespace string) bool) apiv1.LinkEnd
	Lend(ctx context.Context, name, namespace, caller string, since link.Position) (iter.Seq[apiv1.LinkChange], error)
	MirrorFor(*apiv1.LinkWait) (string, error)
}

type links struct{ *API }

func (h links) endpoints() []rest.Endpoint {
	return rest.Tagged("cluster",
		rest.JSON(rest.Get("/links", "listLinks", "Show what this cluster mirrors and exports", request.Shared), h.list),
		rest.JSON(rest.Get("/links/check", "checkLinks", "Have every member try its links", request.RoutineFigures),
			func(c *rest.Call, _ *struct{}) (apiv1.LinkFindings, error) { return h.Links.Check(c), nil }),
		rest.JSON(rest.Put("/mirror/keep", "keepMirror", "Keep a mirror beyond its TTL", request.AdminWrite), h.keep),
		rest.JSON(rest.Get("/link", "getLinkEnd", "For a linked cluster: show this side of the link", request.Shared), h.end),
		rest.Array(rest.Get("/link/changes", "getLinkChanges", "For a linked cluster: read what its mirror lacks", request.Shared), h.changes),
		rest.JSON(rest.Post("/link/wait", "waitAcrossLink", "For a linked cluster: wait for the consumers of a mirror", request.Shared), h.wait),
	)
}

// mirrors has those that exist, whether the caller may read them or not.
func (a *API) mirrors() []apiv1.Mirror {
	return slices.DeleteFunc(a.Links.Status().Mirrors, func(m apiv1.Mirror) bool { return !a.State.IsMirror(m.Namespace) })
}

// uncounted names the links behind which some namespaces may have more consumers than a plan or a list has.
func (a *API) uncounted(what string, namespaces []string) (notes []string) {
	for _, id := range slices.Compact(namespaces) {
		for _, name := range a.Links.LentTo(id) {
			notes = append(notes, "the "+what+" does not count those behind link "+name)
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

func mayReadAll(c *rest.Call, namespace string) bool {
	return c.May(auth.Read, auth.Namespace(namespace))
}

func (h links) list(c *rest.Call, _ *struct{}) (apiv1.Links, error) {
	all := h.Links.Status()
	all.Mirrors = slices.DeleteFunc(all.Mirrors, func(m apiv1.Mirror) bool { return !mayReadAll(c, m.Namespace) })
	all.Loans = slices.DeleteFunc(all.Loans, func(l apiv1.Loan) bool { return !mayReadAll(c, l.Namespace) })
	return all, nil
}

type linkQuery struct {
	Link string `query:"link" required:"true" maxLength:"64" example:"east-west"`
}

func (h links) end(c *rest.Call, q *linkQuery) (apiv1.LinkEnd, error) {
	end := h.Links.End(q.Link, func(namespace string) bool { return mayReadAll(c, namespace) })
	if t := h.State.Accounts().Token(c.Request.Caller.APIToken()); t != nil {
		end.TokenExpiresAt = apiv1.Time(t.Expires)
	}
	return end, nil
}

type linkChangesQuery struct {
	Link      string `query:"link" required:"true" maxLength:"64" example:"east-west"`
	Namespace string `query:"namespace" required:"true" example:"lent"`
	Caller    string `query:"caller" required:"true" example:"9f0c" doc:"The id of the cluster that asks."`
	Cluster   string `query:"cluster" doc:"That of the last response. Without it, all instances are sent."`
	Index     uint64 `query:"index" doc:"That of the last response."`
}

func (h links) changes(c *rest.Call, q *linkChangesQuery) (iter.Seq[apiv1.LinkChange], error) {
	if !mayReadAll(c, q.Namespace) {
		return nil, rest.Errorf(apiv1.CodeForbidden, "%s may not read all of that namespace: check mirror, or give the link a token that may", c.Request.Caller.Name)
	}
	if err := c.Request.CatchUp(c); err != nil {
		return nil, err
	}
	items, err := h.Links.Lend(c, q.Link, q.Namespace, q.Caller, link.Position{Cluster: q.Cluster, Index: q.Index})
	if err != nil {
		return nil, err
	}
	// The other cluster commits a copy while it reads, so the time limit is for each part.
	const part, partTimeout = 256, 30 * time.Second
	return func(yield func(apiv1.LinkChange) bool) {
		rc, sent := http.NewResponseController(c.Request.Gin.Writer), 0
		for item := range items {
			if sent++; sent%part == 0 {
				_ = rc.SetWriteDeadline(time.Now().Add(partTimeout)) // a writer without deadlines has none to move
			}
			if !yield(item) {
				return
			}
		}
	}, nil
}
