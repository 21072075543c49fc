package v2

import (
	"errors"
	"net/http"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const namespacePath = request.V2ConsolePrefix + "/namespace"

// Console answers the routes of namespaces, of the node and of the members.
type Console struct {
	// Reader reads the state of this node.
	Reader NamespaceReader
	// ConfigCount is the number of configurations in a namespace that the caller may read.
	ConfigCount func(r *request.Context, namespace string) int
	// Writer commits commands.
	Writer request.Proposer
	// Cluster tells of this node and its cluster.
	Cluster Cluster
	// Logger is the log of this node.
	Logger hclog.Logger
}

// NamespaceReader reads the namespaces. It is safe for concurrent use and does not block.
type NamespaceReader interface {
	// Namespaces are the records of namespaces made by hand.
	Namespaces() []registry.Namespace
	// Dependents is what the deletion of a namespace would meet.
	Dependents(namespace string) dependents.Outlook
}

// Cluster tells of this node and its cluster. It is safe for concurrent use.
type Cluster interface {
	node.Cluster
	// Ready is nil while the node has caught up with the cluster.
	Ready() error
}

// Routes are the routes of namespaces, of the node and of the members.
func (h *Console) Routes() []request.Route {
	return []request.Route{
		request.Get(namespacePath, request.Shared, h.namespace),
		request.Get(namespacePath+"/list", request.Shared, h.namespaces),
		request.Post(namespacePath, request.NamespaceWrite, h.createNamespace),
		request.Put(namespacePath, request.NamespaceWrite, h.updateNamespace),
		request.Delete(namespacePath, request.AdminWrite, h.DeleteNamespace),
		request.Get(request.V2ConsolePrefix+"/health/liveness", request.Probe, h.liveness),
		request.Get(request.V2ConsolePrefix+"/health/readiness", request.Probe, h.readiness),
		request.Get(request.V2CorePrefix+"/cluster/node/self", request.Shared, h.Self),
		request.Get(request.V2CorePrefix+"/cluster/node/list", request.Shared, h.nodes),
		request.Get(request.V2CorePrefix+"/cluster/node/self/health", request.Shared, h.selfHealth),
		request.Put(request.V2CorePrefix+"/ops/log", request.AdminWrite, h.log),
	}
}

// maxNamespaceName bounds the name of a namespace in the open API, in bytes.
const maxNamespaceName = 256

// appendNamespaceV2 appends a namespace; one without a description has a null there.
func (h *Console) appendNamespaceV2(r *request.Context, b []byte, n registry.Namespace) []byte {
	b = encode.AppendString(append(b, `{"namespace":`...), n.ID)
	b = encode.AppendString(append(b, `,"namespaceShowName":`...), n.Name)
	b = append(b, `,"namespaceDesc":`...)
	if n.Description == "" {
		b = append(b, "null"...)
	} else {
		b = encode.AppendString(b, n.Description)
	}
	b = encode.AppendInt(append(b, `,"quota":`...), form.NamespaceQuota)
	b = encode.AppendInt(append(b, `,"configCount":`...), int64(h.ConfigCount(r, n.ID)))
	return append(encode.AppendInt(append(b, `,"type":`...), form.NamespaceType(n)), '}')
}

func (h *Console) namespace(r *request.Context) error {
	id, found := r.Params.Get("namespaceId")
	if !found {
		return envelope.Unbound("namespaceId")
	}
	n, found := form.NamespaceRecord(h.Reader.Namespaces(), id)
	if !found {
		return envelope.Failure(http.StatusNotFound, envelope.CodeNamespaceMissing,
			"namespaceId [ "+request.Shorten(id)+" ] not exist")
	}
	if n.ID == "" {
		n.Description = "Default Namespace"
	}
	return r.JSON(append(h.appendNamespaceV2(r, envelope.Begin(r), n), '}'))
}

func (h *Console) namespaces(r *request.Context) error {
	b := h.appendNamespaceV2(r, append(envelope.Begin(r), '['), form.PublicNamespace)
	for _, n := range h.Reader.Namespaces() {
		b = h.appendNamespaceV2(r, append(b, ','), n)
	}
	return r.JSON(append(b, "]}"...))
}

// namespaceForm reads the record that POST and PUT describe.
func namespaceForm(r *request.Context) (registry.Namespace, error) {
	n := registry.Namespace{ID: r.Optional("namespaceId", ""), Name: r.Optional("namespaceName", ""),
		Description: r.Optional("namespaceDesc", "")}
	if n.Name == "" {
		return n, envelope.Failure(http.StatusBadRequest, envelope.CodeMissing,
			"required parameter 'namespaceName' is missing")
	}
	if strings.IndexByte(n.Name, '@') >= 0 || len(n.Name) > maxNamespaceName {
		return n, envelope.BadParam("Param 'namespaceShowName' is illegal, illegal characters should not appear in the param.")
	}
	return n, nil
}

func (h *Console) createNamespace(r *request.Context) error {
	n, err := namespaceForm(r)
	if err != nil {
		return err
	}
	if n.ID == "" {
		n.ID = form.RandomUUID()
	}
	if n.ID == registry.DefaultNamespace {
		err = registry.ErrNamespaceExists
	} else if err = registry.ValidateNamespaceRecord(n); err == nil {
		_, err = h.Writer.Propose(r.Context(), command.NamespaceCreate{Namespace: n})
	}
	if errors.Is(err, registry.ErrNamespaceExists) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeNamespaceIllegal,
			"the namespaceId is existed, namespaceId: "+n.ID)
	}
	return done(r, err)
}

func (h *Console) updateNamespace(r *request.Context) error {
	n, err := namespaceForm(r)
	if err != nil {
		return err
	}
	if n.ID == "" {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeMissing,
			"required parameter 'namespaceId' is missing")
	}
	_, err = h.Writer.Propose(r.Context(), command.NamespaceUpdate{Namespace: n})
	return done(r, err)
}

// DeleteNamespace is DELETE of a namespace; it refuses one that holds services.
func (h *Console) DeleteNamespace(r *request.Context) error {
	id, found := r.Params.Get("namespaceId")
	if !found {
		return envelope.Unbound("namespaceId")
	}
	c, err := form.DeleteNamespace(id, h.Reader.Dependents)
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), c)
	return done(r, err)
}

// done answers true when nothing went wrong or the namespace is not there.
func done(r *request.Context, err error) error {
	if err != nil && !errors.Is(err, registry.ErrNamespaceNotFound) {
		return err
	}
	return envelope.Data(r, true)
}

func (h *Console) liveness(r *request.Context) error { return envelope.OK(r) }

func (h *Console) readiness(r *request.Context) error {
	if h.Cluster.Ready() != nil {
		return envelope.Failure(http.StatusInternalServerError, envelope.CodeServer, "Naming is not in readiness")
	}
	return envelope.OK(r)
}

// Self is GET /cluster/node/self.
func (h *Console) Self(r *request.Context) error {
	return r.JSON(append(encode.AppendMember(envelope.Begin(r), node.Self(h.Cluster)), '}'))
}

// nodes is GET /cluster/node/list: members whose address starts with `address`.
func (h *Console) nodes(r *request.Context) error {
	return r.JSON(append(encode.AppendMembers(envelope.Begin(r), h.Cluster.Members(), r.Optional("address", "")), '}'))
}

func (h *Console) selfHealth(r *request.Context) error {
	return r.JSON(append(encode.AppendString(envelope.Begin(r), node.Self(h.Cluster).State), '}'))
}

func (h *Console) log(r *request.Context) error {
	if r.Optional("logName", "") == "" || r.Optional("logLevel", "") == "" {
		return envelope.Missing("logName and logLevel", "String")
	}
	if err := node.SetLogLevel(r, h.Logger); err != nil {
		return err
	}
	return r.JSON(append(envelope.Begin(r), "null}"...))
}
