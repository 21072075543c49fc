// Package message is the JSON inside the payloads of the Nacos 2.x gRPC protocol: what
// clients ask, what they are answered and what they are pushed.
//
// Requests are read leniently: unknown fields, missing ones and null all pass, numbers and
// booleans may come as text, since clients of different languages and ages write them
// differently. Answers are written strictly: no list, map or text is ever null, requestId
// is text, numbers are plain, and both success and resultCode are there, for some client
// fails on each of these. The package holds values only: no state, no goroutine.
package message

// Types of messages: the simple names of Nacos' classes.
const (
	TypeServerCheck        = "ServerCheckRequest"
	TypeHealthCheck        = "HealthCheckRequest"
	TypeConnectionSetup    = "ConnectionSetupRequest"
	TypeSetupAck           = "SetupAckRequest"
	TypeClientDetection    = "ClientDetectionRequest"
	TypeConnectReset       = "ConnectResetRequest"
	TypeInstance           = "InstanceRequest"
	TypeBatchInstance      = "BatchInstanceRequest"
	TypePersistentInstance = "PersistentInstanceRequest"
	TypeServiceQuery       = "ServiceQueryRequest"
	TypeSubscribe          = "SubscribeServiceRequest"
	TypeServiceList        = "ServiceListRequest"
	TypeNotify             = "NotifySubscriberRequest"
	TypeFuzzyWatch         = "NamingFuzzyWatchRequest"
	TypeFuzzySync          = "NamingFuzzyWatchSyncRequest"
	TypeFuzzyChange        = "NamingFuzzyWatchChangeNotifyRequest"

	TypeError = "ErrorResponse"
)

// Answers gives the type of the answer to a unary request. The names follow no rule.
var Answers = map[string]string{
	TypeServerCheck:        "ServerCheckResponse",
	TypeHealthCheck:        "HealthCheckResponse",
	TypeInstance:           "InstanceResponse",
	TypePersistentInstance: "InstanceResponse",
	TypeBatchInstance:      "BatchInstanceResponse",
	TypeServiceQuery:       "QueryServiceResponse",
	TypeSubscribe:          "SubscribeServiceResponse",
	TypeServiceList:        "ServiceListResponse",
	TypeFuzzyWatch:         "NamingFuzzyWatchResponse",
}

// Values of `type` in requests that publish, and of `watchType` in a fuzzy watch.
const (
	Register      = "registerInstance"
	Deregister    = "deregisterInstance"
	BatchRegister = "batchRegisterInstance"

	Watch       = "WATCH"
	CancelWatch = "CANCEL_WATCH"
)
