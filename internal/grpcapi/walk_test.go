package grpcapi_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// The callers of the walk, by their tokens.
const nobody, withoutRoles, writer = "", "without-roles", "writer"

var errUnknown, errForbidden = errors.New("unknown user"), errors.New("authorization failed")

// accounts is an Access and a Caller.
type accounts struct {
	keys
	token string
}

func (a accounts) Name() string { return a.token }

func (a accounts) Config(_, _, _ string, _ bool) (account.Grant, error) {
	return lasting{}, a.WritesAny(account.Proof{Token: a.token}, true)
}

func (accounts) SomeConfig(_, _, _ string) (account.Grant, error) { return lasting{}, nil }

func (a accounts) AI(_, _ string, _ bool) (account.Grant, error) { return a.Config("", "", "", true) }

func (a accounts) SomeAI(string, bool) error { return a.WritesAny(account.Proof{Token: a.token}, true) }

func (a accounts) Referenced(registry.ServiceKey, bool) (account.Grant, error) {
	return a.AI("", "", true)
}

func (accounts) Caller(p account.Proof) (account.Caller, error) {
	if p.Token == nobody {
		return nil, errUnknown
	}
	return accounts{token: p.Token}, nil
}

func (accounts) WritesAny(p account.Proof, _ bool) error {
	return map[string]error{nobody: errUnknown, withoutRoles: errForbidden}[p.Token]
}

func (a accounts) Service(p account.Proof, _ registry.ServiceKey, _ bool) (account.Grant, error) {
	return lasting{}, a.WritesAny(p, false)
}

func (a accounts) Namespace(p account.Proof, _ string) (account.Grant, error) {
	return lasting{}, a.WritesAny(p, false)
}

// fields of a body: the start that makes it valid, and where it takes a list, a map and a text. `%` stands
// for the content, and in element for a number.
type fields struct{ start, list, element, members, text string }

var (
	serviceFields  = fields{start: `"serviceName":"s"`, text: `"groupName":"%"`}
	instanceFields = fields{start: `"serviceName":"s","type":"registerInstance"`,
		members: `"instance":{"ip":"10.0.0.1","metadata":{%}}`, text: `"instance":{"ip":"10.0.0.1","metadata":{"k":"%"}}`}
	configFields = fields{start: `"group":"g","dataId":"d"`, members: `"additionMap":{%}`, text: `"content":"%"`,
		list: `"configListenContexts":[%]`, element: `{"group":"g","dataId":"%","md5":"x"}`}
	aiFields     = fields{start: `"mcpName":"m","type":"registerEndpoint"`, text: `"agentName":"%"`}
	serverFields = fields{start: `"serverSpecification":{"name":"m","version":"1"}`, list: `"toolSpecification":{"tools":[%]}`, element: `{"name":"%"}`,
		members: `"toolSpecification":{"tools":[],"toolsMeta":{%}}`, text: `"toolSpecification":{"tools":[{"description":"%"}]}`}
	cardFields = fields{start: `"agentName":"a"`, list: cardStart + `"skills":[%]}`, element: `{"id":"%"}`,
		members: cardStart + `"provider":{%}}`, text: cardStart + `"description":"%"}`}
	endpointFields = fields{start: `"agentName":"a","type":"batchRegisterEndpoint"`, list: `"endpoints":[%]`,
		element: `{"address":"10.0.0.1","port":1%,"version":"1"}`, text: `"endpoints":[{"path":"%"}]`}
	watchFields = fields{start: `"groupKeyPattern":"public>>*>>*","watchType":"WATCH"`,
		list: `"receivedGroupKeys":[%]`, element: `"%"`, text: `"receivedGroupKeys":["%"]`}
)

const cardStart = `"agentCard":{"name":"a","version":"1","url":"u","preferredTransport":"t","protocolVersion":"1",`

// walked has every type of message that clients send.
var walked = map[string]fields{
	"ServerCheckRequest": serviceFields, "HealthCheckRequest": serviceFields, "ServiceQueryRequest": serviceFields,
	"SubscribeServiceRequest": serviceFields, "ServiceListRequest": serviceFields,
	"InstanceRequest": instanceFields, "PersistentInstanceRequest": instanceFields,
	"BatchInstanceRequest": {start: `"serviceName":"s","type":"batchRegisterInstance"`,
		list: `"instances":[%]`, element: `{"ip":"10.0.0.1","port":%,"metadata":{"a":"b"}}`,
		members: `"instances":[{"ip":"10.0.0.1","metadata":{%}}]`, text: `"instances":[{"ip":"%"}]`},
	"NamingFuzzyWatchRequest": watchFields, "ConfigFuzzyWatchRequest": watchFields,
	"ConfigQueryRequest": configFields, "ConfigPublishRequest": configFields, "ConfigRemoveRequest": configFields,
	"ConfigBatchListenRequest": configFields,
	"QueryMcpServerRequest":    aiFields, "McpServerEndpointRequest": aiFields, "QueryAgentCardRequest": aiFields, "AgentEndpointRequest": aiFields,
	"ReleaseMcpServerRequest": serverFields, "ReleaseAgentCardRequest": cardFields, "BatchAgentEndpointRequest": endpointFields,
	setupType: {start: `"clientVersion":"v"`, members: `"labels":{%}`, text: `"labels":{"a":"%"}`},
	ackType:   {start: `"resultCode":200`, text: `"requestId":"%"`},
}

const setupType, ackType = "ConnectionSetupRequest", "NotifySubscriberResponse"

// body puts as many parts into a place as fit, at most limit. It is nil without such a place.
func (f fields) body(size int, place, part, comma string, limit int) []byte {
	before, after, found := strings.Cut(place, "%")
	if !found {
		return nil
	}
	b := append(make([]byte, 0, size), "{"+f.start+","+before...)
	first, last, numbered := strings.Cut(part, "%")
	if !numbered {
		n := min((size-len(b)-len(after)-1)/len(part+comma), limit)
		b = append(b, strings.Repeat(part+comma, n)...)
	}
	for i := 0; numbered && i < limit && len(b)+len(part)+len(after)+8 < size; i++ {
		b = append(append(strconv.AppendInt(append(b, first...), int64(i), 10), last...), comma...)
	}
	return append(b[:len(b)-len(comma)], after+"}"...)
}

// shapes make the costliest bodies of a size.
func (f fields) shapes(size int) map[string]func() []byte {
	body := func(place, part, comma string, limit int) func() []byte {
		return func() []byte { return f.body(size, place, part, comma, limit) }
	}
	const all, longest = 1 << 30, registry.MaxPublish
	long := strings.Replace(f.element, "%", strings.Repeat(" ", max(size/longest-len(f.element)-8, 0))+"%", 1)
	return map[string]func() []byte{
		"elements":          body(f.list, f.element, ",", longest),
		"long elements":     body(f.list, long, ",", longest),
		"escaped elements":  body(f.list, strings.Replace(f.element, `"%`, `"\n%`, 1), ",", longest),
		"empty elements":    body(f.list, "{}", ",", longest),
		"too many elements": body(f.list, "{}", ",", all),
		"members":           body(f.members, `"%":0`, ",", all),
		"escaped members":   body(f.members, `"\n%":"\n"`, ",", all),
		"text":              body(f.text, "a", "", all),
		"escapes":           body(f.text, `aaaaaaaaaaaaaa\n`, "", all),
		"invalid UTF-8":     body(f.text, "a\xff\xff\xff", "", all),
		"invalid runs":      body(f.text, "a\xff", "", all),
		"escaped name":      body(`"x":[{"%":0}]`, `aaaaaaaaaaaaaa\n`, "", all),
		"error below name":  body(`"x":{"%":x}`, "~", "", all),
		"number":            body(`"pageNo":1%`, "0", "", all),
		"nesting":           body(`"x":[%]`, strings.Repeat("[", 60)+strings.Repeat("]", 60), ",", longest),
		"too deep":          body(`"x":%`, "[", "", all),
	}
}

const parsedSize = 256 << 10

// costly is a message without its credentials.
type costly struct {
	name    string
	body    []byte
	headers int
	gzip    bool
}

// costliest are the messages for a type with a limit. Costs are linear, so only those shapes have the full size
// that a small node refuses or that are quick to parse.
func costliest(f fields, limit int) (all []costly) {
	add := func(size int, gzip bool, only ...string) {
		for name, build := range f.shapes(min(size, limit) - 512) {
			if only != nil && !slices.Contains(only, name) {
				continue
			}
			if body := build(); body != nil {
				all = append(all, costly{name: name, body: body, gzip: gzip})
			}
		}
	}
	if raced() { // which makes parsing ten times slower
		add(parsedSize/4, false)
		add(parsedSize/4, true, "members")
	} else {
		add(parsedSize, false)
		add(transport.MaxUnzipped-512, true, "members", "text")
	}
	if limit > parsedSize && !raced() {
		add(limit, false, "too many elements", "invalid runs")
	}
	return append(all, costly{name: "headers", body: []byte("{" + f.start + "}"), headers: 7000})
}

func (m costly) encode(kind, caller string) (message []byte, httpHeaders []string) {
	p := &payload.Payload{Type: kind, Body: m.body, Headers: map[string]string{"accessToken": caller, "Spas-AccessKey": "key"}}
	for i := range m.headers {
		if p.Headers[strconv.FormatInt(int64(i), 36)] = ""; i < 400 {
			httpHeaders = append(httpHeaders, "h"+strconv.Itoa(i), "")
		}
	}
	if !m.gzip {
		return framed(p), httpHeaders
	}
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // a valid level, and a bytes.Buffer does not fail
	_, _ = z.Write(p.Append(nil))
	_ = z.Close()
	return prefixed(1, b.Bytes()), []string{"grpc-encoding", "gzip"}
}

// raced reports whether the race detector is on. It has sync.Pool drop a quarter of what it is given,
// gRPC's frames included.
func raced() bool {
	info, _ := debug.ReadBuildInfo()
	return slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// refill is for the buffers that all calls share, which one of them allocates again after the collector has emptied their pools.
const refill = 32 << 10

func allocated() int64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.TotalAlloc)
}

func TestWalk_EveryMessageReservesWhatItAllocates(t *testing.T) {
	for _, kind := range append(grpcapi.CallTypes(), setupType, ackType) {
		f, known := walked[kind]
		if !known {
			t.Fatalf("%s is missing from walked", kind)
		}
		limit, _ := grpcapi.Limits(kind)
		messages := costliest(f, limit)
		t.Run(kind, func(t *testing.T) { memnet.Test(t, func(t *testing.T) { walk(t, kind, messages) }) })
	}
}

func walk(t *testing.T, kind string, messages []costly) {
	memory := inflight.New(75<<20, 56<<20)
	w := startConfigs(t, func(o *grpcapi.Options) { o.Memory, o.Access = memory, accounts{} })
	w.set(func() { w.before = func(command.Command) error { return registry.ErrInvalid } }) // the state is not measured
	granted := func() int64 { return memory.Requests.Stats().Granted + memory.Subscriptions.Stats().Granted }
	_, writes := grpcapi.Limits(kind)
	for _, m := range messages {
		for _, caller := range []string{nobody, withoutRoles, writer} {
			message, headers := m.encode(kind, caller)
			c, stream := w.connectFor(kind, m.gzip)
			took, reserved := -allocated(), -granted()
			if stream == nil {
				stream = c.open(methodOf(kind), headers...)
			}
			stream.write(message, kind != setupType && kind != ackType)
			synctest.Wait()
			took, reserved = took+allocated(), reserved+granted()
			name := m.name + " of " + strconv.Itoa(len(m.body)) + " bytes, gzip " + strconv.FormatBool(m.gzip) + ", as " + strconv.Quote(caller)
			slack := int64(2*inflight.Free + refill)
			if raced() {
				slack += inflight.Free + int64(len(message))/2
			}
			if took > reserved+slack {
				t.Errorf("%s: %d bytes were allocated and %d reserved", name, took, reserved)
			}
			if refused := caller == nobody || caller == withoutRoles && writes; refused && len(m.body) > grpcapi.SmallBody && kind != setupType {
				if got := stream.outcome(); !contains(got, `"errorCode":403`) || took > 2*int64(len(m.body))+4*inflight.Free {
					t.Errorf("%s: %d bytes were allocated for %.200q", name, took, got)
				}
			}
			_ = c.socket.Close()
			time.Sleep(time.Millisecond)
			wantEmpty(t, memory.Requests, name)
			wantEmpty(t, memory.Subscriptions, name)
		}
	}
}

func methodOf(kind string) string {
	if kind == setupType {
		return payload.MethodStream
	}
	return payload.MethodRequest
}

// connectFor is a connection that is ready for a type of message, with the stream for it if that is open.
func (w *world) connectFor(kind string, gzip bool) (*rawConn, *rawStream) {
	c := w.dialRaw()
	defer synctest.Wait()
	if kind == setupType {
		return c, nil
	}
	stream := c.open(payload.MethodStream, "grpc-encoding", map[bool]string{true: "gzip", false: "identity"}[gzip])
	stream.write(framed(&payload.Payload{Type: setupType, Body: []byte(grpcclient.GoSetup)}), false)
	if kind == ackType {
		return c, stream
	}
	return c, nil
}
