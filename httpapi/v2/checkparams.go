package v2

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
)

// CheckParams is the check that Nacos 2 runs before its handlers. Its refusals are texts
// with a line break, not envelopes.
func CheckParams(r *request.Context) error {
	for _, c := range [...]struct {
		param, name, also string
		limit             int
	}{
		{"namespaceId", "namespaceId/tenant", "_-", registry.MaxNamespace},
		{"groupName", "group", "-_:.", registry.MaxGroup},
		{"clusterName", "cluster", "-_,", registry.MaxCluster},
	} {
		v, _ := r.Params.Get(c.param)
		if len(v) > c.limit && !strings.Contains(v, ",") {
			return envelope.BadParam(fmt.Sprintf("Param '%s' is illegal, the param length should not exceed %d.", c.name, c.limit))
		}
		if !form.AllBytes(v, c.also) {
			return envelope.BadParam("Param '" + c.name + "' is illegal, illegal characters should not appear in the param.")
		}
	}
	return CheckPort(r, "port")
}

// CheckPort refuses a parameter that is given and is no port.
func CheckPort(r *request.Context, param string) error {
	if v := r.Optional(param, ""); v != "" {
		if n, err := strconv.Atoi(v); err != nil || n < 0 || n > 65535 {
			return envelope.BadParam("Param 'port' is illegal, the value should be between 0 and 65535.")
		}
	}
	return nil
}

// WrongVerb is what the open API says of a verb that a path does not know.
func WrongVerb(r *request.Context) error {
	b := append(r.Buffer(), `{"code":500,"message":`...)
	b = encode.AppendString(b, "caused: Request method &#39;"+request.HtmlSafe.Replace(request.Shorten(r.Gin.Request.Method))+"&#39; not supported;")
	return r.Write(http.StatusInternalServerError, request.TypeJSON, append(b, `,"data":null}`...))
}
