package console

import (
	"errors"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const namespacesPath = request.ConsolePrefix + "/namespaces"

// Namespaces answer the routes of namespaces.
type Namespaces struct {
	// Reader reads the state of this node.
	Reader NamespaceReader
	// ConfigCount is the number of configurations in a namespace that the caller may read.
	ConfigCount func(r *request.Context, namespace string) int
	// Writer commits commands.
	Writer request.Proposer
}

// NamespaceReader reads the namespaces. It is safe for concurrent use and does not block.
type NamespaceReader interface {
	// Namespaces are the records of namespaces made by hand.
	Namespaces() []registry.Namespace
	// Dependents is what the deletion of a namespace would meet.
	Dependents(namespace string) dependents.Outlook
}

// Routes are the routes of namespaces.
func (h *Namespaces) Routes() []request.Route {
	return []request.Route{
		request.Get(namespacesPath, request.Shared, h.namespaces),
		request.Post(namespacesPath, request.NamespaceWrite, h.createNamespace),
		request.Put(namespacesPath, request.NamespaceWrite, h.updateNamespace),
		request.Delete(namespacesPath, request.AdminWrite, h.deleteNamespace),
	}
}

// namespaces is GET /console/namespaces: all records, or one with `show=all`, or whether
// one exists. The default namespace has the empty id here, `public` everywhere else.
func (h *Namespaces) namespaces(r *request.Context) error {
	if r.Optional("show", "") == "all" {
		return h.namespaceDetail(r)
	}
	if request.IsTrue(r.Optional("checkNamespaceIdExist", "")) {
		id, err := r.Bound("customNamespaceId")
		if err != nil {
			return err
		}
		_, found := form.NamespaceRecord(h.Reader.Namespaces(), id)
		return r.JSON(strconv.AppendBool(r.Buffer(), found))
	}
	list := namespaceList{Code: 200, Data: []namespaceRow{h.rowOf(r, form.PublicNamespace)}}
	for _, n := range h.Reader.Namespaces() {
		list.Data = append(list.Data, h.rowOf(r, n))
	}
	return request.Answer(r, list)
}

// namespaceList is what Nacos calls a result.
type namespaceList struct {
	Code    int            `json:"code"`
	Message *string        `json:"message"`
	Data    []namespaceRow `json:"data"`
}

// namespaceRow is a namespace as the console lists it.
type namespaceRow struct {
	ID          string `json:"namespace"`
	Name        string `json:"namespaceShowName"`
	Quota       int    `json:"quota"`
	ConfigCount int    `json:"configCount"`
	Type        int64  `json:"type"`
	// Description is absent from the lists of Nacos 1.4.
	Description *string `json:"namespaceDesc,omitempty"`
}

func (h *Namespaces) rowOf(r *request.Context, n registry.Namespace) namespaceRow {
	row := namespaceRow{ID: n.ID, Name: n.Name, Quota: form.NamespaceQuota, Type: form.NamespaceType(n),
		ConfigCount: h.ConfigCount(r, n.ID)}
	if r.V1Compat2 {
		if n.ID == "" {
			n.Description = "Default Namespace"
		}
		row.Description = &n.Description
	}
	return row
}

func (h *Namespaces) namespaceDetail(r *request.Context) error {
	id, err := r.Bound("namespaceId")
	if err != nil {
		return err
	}
	n, found := form.NamespaceRecord(h.Reader.Namespaces(), id)
	if !found {
		return registry.ErrNamespaceNotFound.Because("namespaceId [ " + request.Shorten(id) + " ] not exist")
	}
	if n.ID == "" {
		n.Name, n.Description = "Public", "Public Namespace"
	}
	row := h.rowOf(r, n)
	row.Description = &n.Description
	return request.Answer(r, row)
}

// createNamespace is POST /console/namespaces. An id that is illegal or taken is answered
// 200 and `false`, as Nacos does; without an id a random one is made.
func (h *Namespaces) createNamespace(r *request.Context) error {
	id, err := r.Bound("customNamespaceId")
	if err != nil {
		return err
	}
	name, err := r.Bound("namespaceName")
	if err != nil {
		return err
	}
	if id = request.JavaTrim(id); id == "" {
		id = form.RandomUUID()
	}
	n := registry.Namespace{ID: id, Name: name, Description: r.Optional("namespaceDesc", "")}
	if !form.NamespaceID(id, registry.MaxNamespace) || id == registry.DefaultNamespace || registry.ValidateNamespaceRecord(n) != nil {
		return r.JSON(append(r.Buffer(), "false"...))
	}
	_, err = h.Writer.Propose(r.Context(), command.NamespaceCreate{Namespace: n})
	if errors.Is(err, registry.ErrNamespaceExists) {
		return r.JSON(append(r.Buffer(), "false"...))
	}
	return answerTrue(r, err)
}

// updateNamespace is PUT /console/namespaces; `true` for an unknown id too.
func (h *Namespaces) updateNamespace(r *request.Context) error {
	id, err := r.Bound("namespace")
	if err != nil {
		return err
	}
	name, err := r.Bound("namespaceShowName")
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), command.NamespaceUpdate{Namespace: registry.Namespace{
		ID: id, Name: name, Description: r.Optional("namespaceDesc", "")}})
	return answerTrue(r, err)
}

// deleteNamespace is DELETE /console/namespaces: `true` for an unknown id too, refused
// while there are services in the namespace.
func (h *Namespaces) deleteNamespace(r *request.Context) error {
	id, err := r.Bound("namespaceId")
	if err != nil {
		return err
	}
	c, err := form.DeleteNamespace(id, h.Reader.Dependents)
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), c)
	return answerTrue(r, err)
}

// answerTrue answers `true` when nothing went wrong or the namespace is not there.
func answerTrue(r *request.Context, err error) error {
	if err != nil && !errors.Is(err, registry.ErrNamespaceNotFound) {
		return err
	}
	return r.JSON(append(r.Buffer(), "true"...))
}
