package configs

import (
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Outcome is the kind of a failure, for metrics.
type Outcome uint8

// The outcomes.
const (
	// Refused would fail again, Failed may succeed later.
	Refused Outcome = iota
	Denied
	Failed
)

// notProposed are the errors of a write that had no effect and may succeed on another node.
var notProposed = []registry.Code{
	registry.CodeNotLeader, registry.CodeNoLeader, registry.CodeOverloaded,
	registry.CodeNotReady, registry.CodeDiskFull, registry.CodeShuttingDown,
}

// Failure is the response to a request that failed. SDKs repeat a request after an ErrorResponse, a
// listen in a tight loop, so only a write that is safe to repeat gets one.
func Failure(request string, err error) (*payload.Payload, Outcome) {
	var known *registry.Error
	errors.As(err, &known)
	switch {
	case errors.As(err, new(*configservice.Denied)):
		return configmsg.Failed(request, message.ErrorDenied, err.Error()), Denied
	case errors.Is(err, registry.ErrGuardFailed):
		return configmsg.Failed(request, message.ErrorServer, "Cas publish fail, server md5 may have changed."), Refused
	case known != nil && known.Code < registry.CodeNotLeader:
		return configmsg.Failed(request, message.ErrorInvalid, refusal(err)), Refused
	case request == configmsg.TypeQuery:
		return configmsg.Failed(request, configmsg.ErrorUseSnapshot, err.Error()), Failed
	case errors.As(err, new(*inflight.TooLargeError)):
		return configmsg.Failed(request, message.ErrorInvalid, err.Error()), Refused
	case (request == configmsg.TypePublish || request == configmsg.TypeRemove) &&
		known != nil && slices.Contains(notProposed, known.Code) && !configservice.Unavailable(err):
		return message.Error(message.ErrorServer, err.Error()), Failed
	}
	return configmsg.Failed(request, message.ErrorServer, err.Error()), Failed
}

// nacosParameters are the names that Nacos gives to the parts of a key in its messages.
var nacosParameters = map[string]string{"dataId": "dataId", "group": "group", "namespace": "namespaceId/tenant"}

// refusal has Nacos' words for a bad name.
func refusal(err error) string {
	var v *config.Violation
	if !errors.As(err, &v) || nacosParameters[v.Field] == "" || v.Problem == config.Missing {
		return err.Error()
	}
	why := "illegal characters should not appear in the param."
	if v.Problem == config.TooLong {
		why = fmt.Sprintf("the param length should not exceed %d.", v.Limit)
	}
	return fmt.Sprintf("Param check invalid:Param '%s' is illegal, %s", nacosParameters[v.Field], why)
}
