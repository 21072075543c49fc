package configapi

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxBatch bounds the configurations of one export, import, clone, batch delete or page.
const maxBatch = configzip.MaxItems

var (
	errBatch = request.Illegal(fmt.Sprintf("a request may name at most %d configurations", maxBatch))
	// Nacos' console looks for the first words.
	errLostSwap     = envelope.Failure(http.StatusInternalServerError, envelope.CodeConflict, "Cas publish fail, server md5 may have changed.")
	errLostGraySwap = envelope.Failure(http.StatusInternalServerError, envelope.CodeConflict, "Cas publish gray config fail, server md5 may have changed.")
	errTooManyGrays = envelope.Failure(http.StatusBadRequest, envelope.CodeTooManyGrays,
		fmt.Sprintf("gray config version is over max count :%d", config.MaxGrays))
)

// translate puts the errors of the domain and the service into the words of Nacos.
func translate(err error) error {
	if err == nil {
		return nil
	}
	if configservice.Unavailable(err) {
		return &request.Error{Status: http.StatusServiceUnavailable, Text: err.Error()}
	}
	if e, ok := errors.AsType[*registry.Error](err); ok && e.Field == "grays" {
		return errTooManyGrays
	}
	if v, ok := errors.AsType[*config.Violation](err); ok {
		return violated(v)
	}
	return err
}

// checkedNames are the fields that Nacos checks in a filter, with what it calls them there.
var checkedNames = map[string]string{"namespace": "namespaceId/tenant", "dataId": "dataId", "group": "group"}

func violated(v *config.Violation) error {
	name, isName := checkedNames[v.Field]
	switch {
	case isName && v.Problem == config.TooLong:
		return envelope.BadParam(fmt.Sprintf("Param '%s' is illegal, the param length should not exceed %d.", name, v.Limit))
	case isName && v.Problem == config.Malformed:
		return envelope.BadParam("Param '" + name + "' is illegal, illegal characters should not appear in the param.")
	case isName, v.Field == "tag" && v.Problem == config.Malformed:
		return request.Illegal("invalid " + v.Field + " : " + request.Shorten(v.Value))
	case v.Field == "content" && v.Problem == config.TooLong:
		return request.Illegal(fmt.Sprintf("invalid content, over %d bytes", v.Limit))
	case v.Field == "config_tags" && v.Problem == config.TooLong:
		return request.Illegal(fmt.Sprintf("too long tag, over %d", v.Limit))
	case v.Problem == config.TooLong:
		return request.Illegal(fmt.Sprintf("too long %s, over %d", v.Field, v.Limit))
	case v.Problem == config.TooMany:
		return request.Illegal(fmt.Sprintf("too much %s, over %d", v.Field, v.Limit))
	}
	return request.Illegal(v.Error())
}
