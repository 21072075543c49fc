// Package nativeai shows MCP servers and agents under /api/v1, for the console and the command line. It rewords
// what clients get from package airegistry, which checks the permissions. It starts no goroutines.
package nativeai

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// Binder is a namespace as the proven caller of a request may use it. It is safe for concurrent use.
type Binder func(r *request.Context, namespace string) (airegistry.Access, error)

// Endpoints returns the routes.
func Endpoints(b Binder) []rest.Endpoint {
	return rest.Tagged("ai",
		rest.JSON(rest.Get("/ai", "listAI", "List the MCP servers and agents of a namespace", request.Shared), b.list),
		rest.JSON(rest.Get("/ai/entry", "getAI", "Get a version of an MCP server or agent, with its tools and endpoints", request.Shared), b.get))
}

// Scope selects a namespace, and one kind or both.
type Scope struct {
	Namespace string `query:"namespace" default:"public"`
	Kind      string `query:"kind" enum:"mcp,agent" doc:"Both by default."`
}

// call is one request.
type call struct {
	*rest.Call
	Scope
	access airegistry.Access
}

func (b Binder) bind(c *rest.Call, s Scope) (call, error) {
	s.Namespace = cmp.Or(s.Namespace, registry.DefaultNamespace)
	access, err := b(c.Request, s.Namespace)
	return call{c, s, access}, err
}

type listInput struct {
	Scope
	Q string `query:"q" maxLength:"512" doc:"Part of a name in any case, with * for any text."`
	rest.Paging
}

func (b Binder) list(r *rest.Call, in *listInput) (out apiv1.AIEntries, _ error) {
	c, err := b.bind(r, in.Scope)
	if err != nil {
		return out, err
	}
	all, err := c.entries("")
	if err != nil {
		return out, c.explain(err, "MCP servers and agents")
	}
	pattern := "*" + strings.ToLower(in.Q) + "*"
	found := slices.DeleteFunc(slices.Clone(all), func(e apiv1.AIEntry) bool { return !wildcard.Match(pattern, strings.ToLower(e.Name)) })
	if len(found) == 0 {
		out.Suggestion = nearest(strings.Trim(in.Q, "*"), all)
	}
	key := func(b []byte, e apiv1.AIEntry) []byte { return rest.AppendKey(b, e.Name, e.Kind) }
	out.Page, err = rest.Paginate(in.Paging, slices.Values(found), key, func(e apiv1.AIEntry) apiv1.AIEntry { return e })
	for i := 0; i < len(out.Items) && err == nil; i++ {
		err = c.count(&out.Items[i])
	}
	return out, c.explain(err, "MCP servers and agents")
}

type getInput struct {
	Scope
	Name        string `query:"name" required:"true" maxLength:"512" example:"weather"`
	Version     string `query:"version" maxLength:"512" doc:"The latest by default."`
	ShowSecrets bool   `query:"showSecrets" doc:"Do not mask what looks like a credential."`
}

func (b Binder) get(r *rest.Call, in *getInput) (out apiv1.AIDetail, _ error) {
	c, err := b.bind(r, in.Scope)
	if err != nil {
		return out, err
	}
	e, err := c.named(in.Name)
	if err == nil {
		out, err = c.detail(e, in.Version, in.ShowSecrets)
	}
	return out, c.explain(err, "the MCP server or agent "+in.Name)
}

// named is the one entry that has a name.
func (c call) named(name string) (none apiv1.AIEntry, _ error) {
	found, err := c.entries(name)
	switch {
	case err != nil:
		return none, err
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return none, &apiv1.Error{Code: apiv1.CodeInvalid, Field: "kind", Message: name + " is both an MCP server and an agent: choose the kind mcp or agent"}
	}
	if _, err := c.access.AgentVersions(c, name); errors.As(err, new(*configservice.Denied)) { // a list only leaves the name out
		return none, err
	}
	all, err := c.entries("")
	advice := nearest(name, all)
	if advice != "" {
		advice = "; did you mean " + advice + "?"
	}
	noun := map[string]string{"": "MCP server or agent", apiv1.AIServer: "MCP server", apiv1.AIAgent: "agent"}[c.Kind]
	return none, cmp.Or(err, rest.Errorf(apiv1.CodeNotFound, "no %s %q is known in namespace %s%s", noun, name, c.Namespace, advice))
}

// entries are those that the caller may read, by name and kind. name is empty for all.
func (c call) entries(name string) (all []apiv1.AIEntry, _ error) {
	for _, kind := range []string{apiv1.AIAgent, apiv1.AIServer} {
		if c.Kind != "" && c.Kind != kind {
			continue
		}
		list := c.access.Servers
		if kind == apiv1.AIAgent {
			list = c.access.Agents
		}
		page, err := c.keep(list(c, airegistry.Search{Name: name, Page: 1, Size: math.MaxInt32}))
		if err != nil {
			return nil, err
		}
		for item := range page.get("pageItems").elements {
			all = append(all, apiv1.AIEntry{Namespace: c.Namespace, Kind: kind, Name: item.text("name"), Version: item.text("latestPublishedVersion"),
				Protocol: item.text("protocol"), Description: item.text("description"), Disabled: item.get("enabled") == "false"})
		}
	}
	slices.SortStableFunc(all, func(a, b apiv1.AIEntry) int { return cmp.Compare(a.Name, b.Name) })
	// Keys that were written as configurations can give two servers one name. Clients get the first.
	return slices.CompactFunc(all, func(a, b apiv1.AIEntry) bool { return a.Name == b.Name && a.Kind == b.Kind }), nil
}

// keep is the JSON of a response, whose memory stays reserved.
func (c call) keep(o airegistry.Object, err error) (value, error) {
	if err == nil {
		err = c.Request.Reserve(2 * o.Size())
	}
	if err != nil {
		return "", err
	}
	return value(o.String()), nil
}

func nearest(text string, among []apiv1.AIEntry) string {
	for _, e := range among {
		if text != "" && explain.Similar(strings.ToLower(text), strings.ToLower(e.Name)) {
			return e.Name
		}
	}
	return ""
}

// explain words the errors of the registry. A damaged key is no fault of this node.
func (c call) explain(err error, subject string) error {
	if errors.As(err, new(*configservice.Denied)) {
		return rest.Errorf(apiv1.CodeForbidden, "%s may not read %s in namespace %s: ask an administrator", c.Request.Caller.Name, subject, c.Namespace)
	}
	if e, is := errors.AsType[*airegistry.Error](err); is {
		codes := map[int]string{http.StatusBadRequest: apiv1.CodeInvalid, http.StatusNotFound: apiv1.CodeNotFound}
		return rest.Errorf(cmp.Or(codes[e.Status], apiv1.CodeConflict), "%s", e.Text)
	}
	return err
}
