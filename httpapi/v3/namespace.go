package v3

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// maxNamespaceName bounds a namespace's display name, in characters.
const maxNamespaceName = 128

// Namespaces answer the routes of namespaces.
type Namespaces struct{ V2 *v2.Console }

// Routes are the routes of namespaces.
func (h *Namespaces) Routes() []request.Route {
	const path = corePath + "/namespace"
	return []request.Route{
		request.Get(path, request.Shared, h.detail),
		request.Post(path, request.NamespaceWrite, h.create),
		request.Put(path, request.NamespaceWrite, h.update),
		request.Delete(path, request.AdminWrite, h.V2.DeleteNamespace),
		request.Get(path+"/list", request.Shared, h.list),
		request.Get(path+"/check", request.Shared, h.count),
	}
}

type namespace struct {
	ID          string  `json:"namespace"`
	Name        string  `json:"namespaceShowName"`
	Description *string `json:"namespaceDesc"`
	Quota       int     `json:"quota"`
	Configs     int     `json:"configCount"`
	// Type is 0 for the default namespace and 1 for the others.
	Type int `json:"type"`
}

func publicNamespace(id string) namespace {
	return namespace{
		ID: id, Name: registry.DefaultNamespace, Description: new("Default Namespace"), Quota: form.NamespaceQuota,
	}
}

func customNamespace(n registry.Namespace) namespace {
	shown := namespace{ID: n.ID, Name: n.Name, Quota: form.NamespaceQuota, Type: 1}
	if n.Description != "" {
		shown.Description = &n.Description
	}
	return shown
}

func (h *Namespaces) detail(r *request.Context) error {
	if err := bound(r, "namespaceId"); err != nil {
		return err
	}
	id := r.Optional("namespaceId", "")
	n, found := form.NamespaceRecord(h.V2.Reader.Namespaces(), id)
	switch {
	case !found:
		return envelope.Failure(http.StatusNotFound, envelope.CodeNamespaceMissing,
			"namespaceId [ "+request.Shorten(id)+" ] not exist")
	case n.ID == "":
		return envelope.Data(r, h.counted(r, publicNamespace(id)))
	}
	return envelope.Data(r, h.counted(r, customNamespace(n)))
}

func (h *Namespaces) list(r *request.Context) error {
	all := envelope.Map(h.V2.Reader.Namespaces(), customNamespace)
	all = slices.Insert(all, 0, publicNamespace(registry.DefaultNamespace))
	return envelope.Rows(r, all, func(n namespace) namespace { return h.counted(r, n) })
}

func (h *Namespaces) counted(r *request.Context, n namespace) namespace {
	n.Configs = h.V2.ConfigCount(r, n.ID)
	return n
}

// count is the number of records with an id: 0 or 1. The default namespace has none.
func (h *Namespaces) count(r *request.Context) error {
	if err := bound(r, "namespaceId"); err != nil {
		return err
	}
	if n, _ := form.NamespaceRecord(h.V2.Reader.Namespaces(), r.Optional("namespaceId", "")); n.ID != "" {
		return envelope.Data(r, 1)
	}
	return envelope.Data(r, 0)
}

func (h *Namespaces) create(r *request.Context) error {
	n, err := readNamespace(r)
	if err != nil {
		return err
	}
	if n.ID == registry.DefaultNamespace {
		return refuse(envelope.CodeNamespaceExists, "namespaceId [public] is default namespace id and already exist.")
	}
	switch _, err := h.V2.Writer.Propose(r.Context(), command.NamespaceCreate{Namespace: n}); {
	case errors.Is(err, registry.ErrNamespaceExists):
		return refuse(envelope.CodeNamespaceExists, "namespaceId ["+n.ID+"] already exist.")
	case err != nil:
		return err
	}
	return envelope.Data(r, true)
}

// update answers true for an unknown namespace too, as Nacos does.
func (h *Namespaces) update(r *request.Context) error {
	n, err := readNamespace(r)
	if err == nil {
		_, err = h.V2.Writer.Propose(r.Context(), command.NamespaceUpdate{Namespace: n})
	}
	if err != nil && !errors.Is(err, registry.ErrNamespaceNotFound) {
		return err
	}
	return envelope.Data(r, true)
}

func readNamespace(r *request.Context) (registry.Namespace, error) {
	n := registry.Namespace{
		ID: r.Optional("namespaceId", ""), Name: r.Optional("namespaceName", ""),
		Description: r.Optional("namespaceDesc", ""),
	}
	switch {
	case n.ID == "":
		return n, missingField("namespaceId")
	case n.Name == "":
		return n, missingField("namespaceName")
	case !form.AllBytes(n.ID, "_-"):
		return n, refuse(envelope.CodeNamespaceIllegal, "namespaceId ["+request.Shorten(n.ID)+"] mismatch the pattern")
	case len(n.ID) > registry.MaxNamespace:
		return n, refuse(envelope.CodeNamespaceIllegal, "too long namespaceId, over "+strconv.Itoa(registry.MaxNamespace))
	case utf8.RuneCountInString(n.Name) > maxNamespaceName:
		return n, registry.TooLong("namespaceName", n.Name, maxNamespaceName)
	}
	return n, registry.ValidateNamespaceRecord(n)
}

// missingField is how the core routes word a missing parameter.
func missingField(name string) error {
	return refuse(envelope.CodeMissing, "required parameter '"+name+"' is missing")
}

func refuse(code int, text string) error { return envelope.Failure(http.StatusBadRequest, code, text) }
