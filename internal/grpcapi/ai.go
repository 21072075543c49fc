package grpcapi

import (
	"errors"
	"net/http"
	"strings"
	"unsafe"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The requests about MCP servers and agents.
const (
	typeQueryServer    = "QueryMcpServerRequest"
	typeReleaseServer  = "ReleaseMcpServerRequest"
	typeServerEndpoint = "McpServerEndpointRequest"
	typeQueryAgent     = "QueryAgentCardRequest"
	typeReleaseAgent   = "ReleaseAgentCardRequest"
	typeAgentEndpoint  = "AgentEndpointRequest"
	typeAgentEndpoints = "BatchAgentEndpointRequest"
)

// aiResponses are the types of their responses.
var aiResponses = map[string]string{
	typeQueryServer: "QueryMcpServerResponse", typeReleaseServer: "ReleaseMcpServerResponse", typeServerEndpoint: "McpServerEndpointResponse",
	typeQueryAgent: "QueryAgentCardResponse", typeReleaseAgent: "ReleaseAgentCardResponse",
	typeAgentEndpoint: "AgentEndpointResponse", typeAgentEndpoints: "AgentEndpointResponse",
}

func isAI(request string) bool { return aiResponses[request] != "" }

// newAI is nil without a configuration service.
func newAI(o Options) *airegistry.Registry {
	if o.Configs == nil {
		return nil
	}
	return airegistry.New(o.Configs, o.Writer, o.State)
}

// aiRequest has the fields of all those requests.
type aiRequest struct {
	NamespaceID, McpName, AgentName, Version, Type, RegistrationType string
	Address                                                          string
	Port                                                             int
	SetAsLatest, CreateDraft                                         bool

	ServerSpecification, ToolSpecification, ResourceSpecification, EndpointSpecification, AgentCard jsonText

	Endpoint  *airegistry.Endpoint
	Endpoints []airegistry.Endpoint
}

// jsonText is a value as it was sent.
type jsonText string

func (t *jsonText) UnmarshalJSON(text []byte) error {
	*t = jsonText(text)
	return nil
}

// aiCall is a call whose caller is authenticated.
type aiCall struct {
	*call
	aiRequest
	access airegistry.Access
}

var errNoAIRoute = &airegistry.Error{Status: errorNotImplemented, Text: airegistry.NotServed}

// withAI makes a handler of one that needs the registry.
func withAI(handler func(aiCall) (*payload.Payload, error)) func(*call) (*payload.Payload, error) {
	return func(c *call) (*payload.Payload, error) {
		if c.ai == nil {
			return nil, &airegistry.Error{Status: errorNotImplemented, Text: "this node has no configuration service, and so no MCP servers and agents"}
		}
		var r aiRequest
		if err := c.decode(&r); err != nil {
			return nil, err
		}
		info, _ := c.conn.Info()
		who := airegistry.Caller{Connection: c.conn, ID: c.conn.ID(), Author: registry.Origin{Addr: c.address(), Agent: info.Version}, Reserve: c.reserve}
		var err error
		if who.Rights, who.Author.User, err = c.rightsOfCaller(func() string { return r.NamespaceID }); err != nil {
			return nil, err
		}
		access, err := c.ai.For(who, r.NamespaceID)
		if err != nil {
			return nil, err
		}
		c.ctx = note.With(c.ctx, command.Note{Origin: who.Author})
		return handler(aiCall{c, r, access})
	}
}

func (c *call) reserve(bytes int) error { return c.wire.Memory.Wait(c.ctx, int64(bytes)) }

// rightsOfCaller authenticates the caller. The rights are nil if the call needs no login. namespace is needed only for a signature.
func (c *call) rightsOfCaller(namespace func() string) (rights account.Caller, name string, _ error) {
	if c.access == nil {
		return nil, "", nil
	}
	proof, header := c.proof(), configmsg.Headers(c.in.Headers).Get
	if proof.Signature = (account.Signature{}); proof.Token == "" && account.ConfigSignature(header, "", "").AccessKey != "" {
		proof.Signature = account.ConfigSignature(header, namespace(), registry.DefaultGroup)
	}
	who, err := c.access.Caller(proof)
	if err != nil {
		return nil, "", denied{err}
	}
	if memory := c.conn.Memory(); !memory.Identified() {
		memory.Identify(who.Name())
	}
	return who, who.Name(), nil
}

// authenticateAI is authenticate for these requests, all of whose large ones write.
func (c *call) authenticateAI() error {
	rights, _, err := c.rightsOfCaller(func() string { return signedNamespace(c.in.Body) })
	if rights != nil {
		if err := rights.SomeAI("*", true); err != nil {
			return denied{err}
		}
	}
	return err
}

// signedNamespace is the namespaceId of a body, or empty for a broken one, whose signature then fails. Nothing is
// reserved for an unknown caller, so it avoids encoding/json, which takes memory for deep nesting and for errors.
func signedNamespace(body []byte) string {
	var namespace string
	text := unsafe.String(unsafe.SliceData(body), len(body))
	_, valid := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		if !strings.EqualFold(key, "namespaceId") {
			return true
		}
		if id, given := v.Scalar(); given {
			namespace = id
		}
		return true
	})
	if !valid {
		return ""
	}
	return strings.Clone(namespace)
}

// aiFailure is a response of the request's own type, since providers expect a 404 before their first release and
// Python gives up its connection after an ErrorResponse. Only a fault of the cluster, which another node may not have, gets one.
func (c *call) aiFailure(err error) *payload.Payload {
	code, outcome := message.ErrorInvalid, outcomeRefused
	refused, isRefusal := errors.AsType[*airegistry.Error](err)
	switch {
	case isRefusal:
		code = refused.Status
	case errors.As(err, new(denied)), errors.As(err, new(*configservice.Denied)):
		code, outcome = message.ErrorDenied, outcomeDenied
	case errors.Is(err, registry.ErrSessionClosed), errors.Is(err, conn.ErrEnded):
		return c.unregistered(c.in.Type, c.conn)
	case configservice.Unavailable(err), errors.Is(err, registry.ErrOverloaded), errors.Is(err, registry.ErrDiskFull):
		code, outcome = http.StatusServiceUnavailable, outcomeFailed
	case publish.Permanent(err), errors.As(err, new(*badBody)), errors.As(err, new(*configsyntax.Error)), errors.As(err, new(*inflight.TooLargeError)):
	default:
		c.metrics.count(c.in.Type, outcomeFailed)
		return message.Error(message.ErrorServer, err.Error())
	}
	c.metrics.count(c.in.Type, outcome)
	return message.Answer(aiResponses[c.in.Type], message.Failed(code, err.Error()))
}

// done is a success with at most one field.
func (c aiCall) done(field, value string) *payload.Payload {
	body := map[string]any{"resultCode": message.CodeSuccess, "errorCode": 0, "success": true}
	if field != "" {
		body[field] = value
	}
	return message.Answer(aiResponses[c.in.Type], body)
}

// found is a success with an object, which is copied once and not encoded again.
func (c aiCall) found(field string, o airegistry.Object, err error) (*payload.Payload, error) {
	head := `{"resultCode":200,"errorCode":0,"success":true,"` + field + `":`
	size := len(head) + o.Size() + len("}")
	if err == nil {
		err = c.reserve(size)
	}
	if err != nil {
		return nil, err
	}
	return &payload.Payload{Type: aiResponses[c.in.Type], Body: append(o.Append(append(make([]byte, 0, size), head...)), '}')}, nil
}

func (c aiCall) queryServer() (*payload.Payload, error) {
	server, err := c.access.Server(c.ctx, airegistry.Ref{Name: c.McpName, Version: c.Version})
	return c.found("mcpServerDetailInfo", server, err)
}

func (c aiCall) releaseServer() (*payload.Payload, error) {
	if c.CreateDraft {
		return nil, errNoAIRoute
	}
	id, err := c.access.PutServer(c.ctx, airegistry.ServerWrite{Mode: airegistry.Release, Name: c.McpName, Server: string(c.ServerSpecification),
		Tools: string(c.ToolSpecification), Resources: string(c.ResourceSpecification), Endpoint: string(c.EndpointSpecification)})
	return c.done("mcpId", id), err
}

func (c aiCall) queryAgent() (*payload.Payload, error) {
	card, err := c.access.Agent(c.ctx, c.AgentName, c.Version, c.RegistrationType)
	return c.found("agentCardDetailInfo", card, err)
}

func (c aiCall) releaseAgent() (*payload.Payload, error) {
	return c.done("", ""), c.access.PutAgent(c.ctx, airegistry.AgentWrite{Mode: airegistry.Release, Card: string(c.AgentCard),
		RegistrationType: c.RegistrationType, Latest: c.SetAsLatest})
}
