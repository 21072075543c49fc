package message

import (
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// What follows the list in a push and in a response.
var (
	notifyEnd = []byte(`,"module":"naming"}`)
	listEnd   = []byte("}")
)

// Notify is a push of a list: a ServiceInfo as JSON, shared and not copied. id is unique on
// its connection.
func Notify(id string, key registry.ServiceKey, list []byte) *payload.Payload {
	b := make([]byte, 0, 192)
	b = AppendString(append(b, `{"headers":{},"requestId":`...), id)
	b = AppendString(append(b, `,"namespace":`...), key.Namespace)
	b = AppendString(append(b, `,"serviceName":`...), key.Name())
	b = AppendString(append(b, `,"groupName":`...), key.Group())
	b = append(b, `,"serviceInfo":`...)
	return &payload.Payload{Type: TypeNotify, Body: b, More: [][]byte{list, notifyEnd}}
}

// internalPush is a message of the node about the connection itself.
type internalPush struct {
	Headers   struct{} `json:"headers"`
	RequestID string   `json:"requestId"`
	Module    string   `json:"module"`
}

// Detect asks a silent client whether it is there.
func Detect(id string) *payload.Payload {
	return Answer(TypeClientDetection, internalPush{RequestID: id, Module: "internal"})
}

// SetupAck ends the negotiation: the abilities of this node, by name.
func SetupAck(id string, abilities map[string]bool) *payload.Payload {
	if abilities == nil {
		abilities = map[string]bool{}
	}
	return Answer(TypeSetupAck, struct {
		internalPush
		AbilityTable map[string]bool `json:"abilityTable"`
	}{internalPush{RequestID: id, Module: "internal"}, abilities})
}

// Reset asks a client to connect anew, to the server named, an address and main port from
// the client's own list, or to any when host is empty.
func Reset(id, connection, host, port string) *payload.Payload {
	return Answer(TypeConnectReset, struct {
		internalPush
		ServerIP     string `json:"serverIp,omitempty"`
		ServerPort   string `json:"serverPort,omitempty"`
		ConnectionID string `json:"connectionId"`
	}{internalPush{RequestID: id, Module: "internal"}, host, port, connection})
}

// What a push of a fuzzy watch tells.
const (
	SyncInit    = "FUZZY_WATCH_INIT_NOTIFY"
	SyncDiff    = "FUZZY_WATCH_DIFF_SYNC_NOTIFY"
	SyncFinish  = "FINISH_FUZZY_WATCH_INIT_NOTIFY"
	syncChanged = "FUZZY_WATCH_RESOURCE_CHANGED"

	AddService    = "ADD_SERVICE"
	DeleteService = "DELETE_SERVICE"
)

// FuzzyContext is one service in a FuzzySync: `namespace@@group@@name` and what became of it.
type FuzzyContext struct {
	ServiceKey  string `json:"serviceKey"`
	ChangedType string `json:"changedType"`
}

// FuzzySync tells a watcher of a pattern which services there are, one batch of several.
func FuzzySync(id, kind, pattern string, contexts []FuzzyContext, batch, batches int) *payload.Payload {
	if contexts == nil {
		contexts = []FuzzyContext{}
	}
	return Answer(TypeFuzzySync, struct {
		Headers         struct{}       `json:"headers"`
		RequestID       string         `json:"requestId"`
		SyncType        string         `json:"syncType"`
		GroupKeyPattern string         `json:"groupKeyPattern"`
		Contexts        []FuzzyContext `json:"contexts"`
		TotalBatch      int            `json:"totalBatch"`
		CurrentBatch    int            `json:"currentBatch"`
		Module          string         `json:"module"`
	}{RequestID: id, SyncType: kind, GroupKeyPattern: pattern, Contexts: contexts, TotalBatch: batches, CurrentBatch: batch, Module: "naming"})
}

// FuzzyChange tells a watcher that one service came or went.
func FuzzyChange(id string, c FuzzyContext) *payload.Payload {
	return Answer(TypeFuzzyChange, struct {
		Headers   struct{} `json:"headers"`
		RequestID string   `json:"requestId"`
		SyncType  string   `json:"syncType"`
		FuzzyContext
		Module string `json:"module"`
	}{RequestID: id, SyncType: syncChanged, FuzzyContext: c, Module: "naming"})
}
