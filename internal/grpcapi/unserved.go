package grpcapi

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// errorNotImplemented is also the code with which SDKs refuse a call for a missing ability.
const errorNotImplemented = 501

const noLocks = "rollcall has no distributed locks; point this client at a Nacos 3 server"

// unservedCalls are the requests of Nacos 3's features that rollcall lacks.
var unservedCalls = map[string]struct{ response, text string }{
	"LockOperationRequest": {"LockOperationResponse", noLocks},
	"QueryPromptRequest":   {"QueryPromptResponse", airegistry.NotServed},
}

// unserved refuses a request without a handler. It uses the request's own response type where that is
// known, since SDKs retry an ErrorResponse and then give up their connection.
func unserved(request string) *payload.Payload {
	if call, known := unservedCalls[request]; known {
		return message.Answer(call.response, message.Failed(errorNotImplemented, call.text))
	}
	return message.Error(message.ErrorNoHandler, fmt.Sprintf("%.128s is not served here", request))
}
