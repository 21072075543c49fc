package configmsg

import (
	"maps"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
)

// Error codes of a query.
const (
	// ErrorAbsent makes SDKs delete their snapshots.
	ErrorAbsent = 300
	// ErrorUseSnapshot is the only code that sends all SDKs to their snapshots.
	ErrorUseSnapshot = 400
)

var responses = map[string]string{
	TypeQuery:      "ConfigQueryResponse",
	TypePublish:    "ConfigPublishResponse",
	TypeRemove:     "ConfigRemoveResponse",
	TypeListen:     "ConfigChangeBatchListenResponse",
	TypeFuzzyWatch: "ConfigFuzzyWatchResponse",
}

// IsRequest reports whether clients send messages of a type about configurations.
func IsRequest(kind string) bool { return responses[kind] != "" }

// Requests are the types for which IsRequest holds.
func Requests() []string { return slices.Sorted(maps.Keys(responses)) }

const success = `{"resultCode":200,"errorCode":0,"success":true`

var doneBody = []byte(success + "}")

// Done is the successful response without fields of its own.
func Done(request string) *payload.Payload {
	return &payload.Payload{Type: responses[request], Body: doneBody}
}

// Failed is a failure in the request's own response type, which SDKs do not send again at once.
func Failed(request string, code int, text string) *payload.Payload {
	b := strconv.AppendInt([]byte(`{"resultCode":500,"errorCode":`), int64(code), 10)
	b = message.AppendString(append(b, `,"success":false,"message":`...), text)
	switch request {
	case TypeQuery:
		b = append(b, `,"lastModified":0,"beta":false`...)
	case TypeListen:
		b = append(b, `,"changedConfigs":[]`...)
	}
	return &payload.Payload{Type: responses[request], Body: append(b, '}')}
}

// Quote is a content as the end of a Found response.
func Quote(content string) []byte {
	return append(message.AppendString(make([]byte, 0, QuotedSize(content)), content), '}')
}

// QuotedSize is what Quote allocates.
func QuotedSize(content string) int { return jsonwrite.Size(content) + 1 }

// Found is the response to a query. quoted is Quote(v.Content), which is shared and not copied.
// There is no `tag`: the Go and Python SDKs declare it as a boolean, Java as text.
func Found(v *config.Version, contentType string, quoted []byte) *payload.Payload {
	b := append(make([]byte, 0, 224), success...)
	b = message.AppendString(append(b, `,"md5":`...), v.MD5)
	b = message.AppendString(append(b, `,"contentType":`...), contentType)
	b = message.AppendString(append(b, `,"encryptedDataKey":`...), v.EncryptedDataKey)
	b = strconv.AppendInt(append(b, `,"lastModified":`...), v.Time, 10)
	b = strconv.AppendBool(append(b, `,"beta":`...), v.Gray.Name == config.BetaName)
	return &payload.Payload{Type: responses[TypeQuery], Body: append(b, `,"content":`...), More: [][]byte{quoted}}
}

// Changed is the response to a listen.
func Changed(names []configservice.Name) *payload.Payload {
	const start, entry = success + `,"changedConfigs":[`, `{"dataId":,"group":,"tenant":},`
	size := len(start + "]}")
	for _, n := range names {
		size += len(entry) + jsonwrite.Size(n.DataID) + jsonwrite.Size(n.Group) + jsonwrite.Size(n.Tenant)
	}
	b := append(make([]byte, 0, size), start...)
	for i, n := range names {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(appendName(append(b, '{'), n), '}')
	}
	return &payload.Payload{Type: responses[TypeListen], Body: append(b, "]}"...)}
}

// Notify is the push that says that a configuration has changed.
func Notify(id string, n configservice.Name) *payload.Payload {
	b := message.AppendString(append(make([]byte, 0, 192), `{"headers":{},"module":"config","requestId":`...), id)
	return &payload.Payload{Type: TypeNotify, Body: append(appendName(append(b, ','), n), '}')}
}

func appendName(b []byte, n configservice.Name) []byte {
	b = message.AppendString(append(b, `"dataId":`...), n.DataID)
	b = message.AppendString(append(b, `,"group":`...), n.Group)
	return message.AppendString(append(b, `,"tenant":`...), n.Tenant)
}
