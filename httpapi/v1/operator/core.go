package operator

import (
	"net/http"
	"strconv"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// nacosVersion is the release whose answers the v1 routes give with --v1-compat 1.4. They report it instead of rollcall's
// own version, because clients and tools choose their requests by it.
const nacosVersion = "1.4.7"

// Core answers the routes of the core of Nacos: the members and the state of a node.
type Core struct {
	// Cluster tells of this node and its cluster.
	Cluster CoreCluster
	// Logger is the log of this node.
	Logger hclog.Logger
}

// CoreCluster tells of this node and its cluster. It is safe for concurrent use.
type CoreCluster interface {
	node.Cluster
	// Ready is nil while the node has caught up with the cluster.
	Ready() error
}

// Routes are the routes of the core of Nacos: the members and the state of a node.
func (h *Core) Routes() []request.Route {
	return []request.Route{
		request.Get(request.ConsolePrefix+"/server/state", request.Shared, h.serverState),
		request.Get("/nacos/actuator/health", request.Probe, h.actuatorHealth),
		request.Get(request.CorePrefix+"/cluster/nodes", request.Shared, h.coreNodes),
		request.Get(request.CorePrefix+"/cluster/self", request.Shared, h.coreSelf),
		request.Get(request.CorePrefix+"/cluster/simple/nodes", request.Shared, h.coreAddresses),
		request.Get(request.CorePrefix+"/cluster/health", request.Shared, h.coreHealth),
		request.Put(request.CorePrefix+"/ops/log", request.AdminWrite, h.coreLog),
	}
}

var typeActuator = []string{"application/vnd.spring-boot.actuator.v3+json"}

// serverState is GET /console/server/state.
func (h *Core) serverState(r *request.Context) error {
	mode := "standalone"
	if len(h.Cluster.Members()) > 1 {
		mode = "cluster"
	}
	if r.V1Compat2 {
		return request.Answer(r, h.nacos2State(mode, r.LocalPort(), r.NeedsLogin()))
	}
	b := encode.AppendString(append(r.Buffer(), `{"version":"`+nacosVersion+`","standalone_mode":`...), mode)
	return r.JSON(append(b, `,"function_mode":null}`...))
}

// actuatorHealth is what Spring Boot's probe answers: 503 while the node is not ready.
func (h *Core) actuatorHealth(r *request.Context) error {
	if h.Cluster.Ready() != nil {
		return r.Write(http.StatusServiceUnavailable, typeActuator, append(r.Buffer(), `{"status":"DOWN"}`...))
	}
	return r.Write(http.StatusOK, typeActuator, append(r.Buffer(), `{"status":"UP"}`...))
}

// coreNodes is GET /core/cluster/nodes: the members whose client address starts with
// keyword. As in /operator/servers a member without a known client address is left out.
func (h *Core) coreNodes(r *request.Context) error {
	return r.JSON(append(encode.AppendMembers(envelope(r), h.Cluster.Members(), r.Optional("keyword", "")), '}'))
}

// envelope begins the answer of a core route; the data and a brace follow.
func envelope(r *request.Context) []byte {
	return append(r.Buffer(), `{"code":200,"message":null,"data":`...)
}

func (h *Core) coreSelf(r *request.Context) error {
	return r.JSON(append(encode.AppendMember(envelope(r), node.Self(h.Cluster)), '}'))
}

func (h *Core) coreAddresses(r *request.Context) error {
	b := append(envelope(r), '[')
	first := true
	for _, m := range h.Cluster.Members() {
		if m.Address == "" {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = encode.AppendString(b, m.Address)
	}
	return r.JSON(append(b, "]}"...))
}

// coreHealth is GET /core/cluster/health: the state of the node that is asked.
func (h *Core) coreHealth(r *request.Context) error {
	return r.JSON(append(encode.AppendString(envelope(r), node.Self(h.Cluster).State), '}'))
}

// coreLog is PUT /core/ops/log, which answers the text `200`.
func (h *Core) coreLog(r *request.Context) error {
	if err := node.SetLogLevel(r, h.Logger); err != nil {
		return err
	}
	return r.Text(http.StatusOK, strconv.Itoa(http.StatusOK))
}
