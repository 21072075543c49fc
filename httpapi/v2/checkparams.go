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
	"github.com/rollcall-io/rollcall/internal/registry"
)

// CheckParams is the check that Nacos 2 runs before its handlers. Its refusals are texts
// with a line break, not envelopes.
func CheckParams(r *request.Context) error {
	if err := form.UnlessNamespaceExists(r, checkName(r, "namespaceId", "namespaceId/tenant", "_-", registry.MaxNamespace)); err != nil {
		return err
	}
	if err := form.UnlessGroupExists(r, checkName(r, "groupName", "group", "-_:.", registry.MaxGroup)); err != nil {
		return err
	}
	if err := checkName(r, "clusterName", "cluster", "-_,", registry.MaxCluster); err != nil {
		return err
	}
	return CheckPort(r, "port")
}

// checkName checks length and characters of a parameter, which errors call by another name.
func checkName(r *request.Context, param, name, also string, limit int) error {
	v, _ := r.Params.Get(param)
	if len(v) > limit && !strings.Contains(v, ",") {
		return envelope.BadParam(fmt.Sprintf("Param '%s' is illegal, the param length should not exceed %d.", name, limit))
	}
	if !form.AllBytes(v, also) {
		return envelope.BadParam("Param '" + name + "' is illegal, illegal characters should not appear in the param.")
	}
	return nil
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
