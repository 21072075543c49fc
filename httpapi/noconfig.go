package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

// configPrefixes are the paths of Nacos' configuration service.
var configPrefixes = []string{
	"/nacos/v1/cs/", request.V2Prefix + "cs/",
	request.V3Prefix + "client/cs/", request.V3Prefix + "admin/cs/", request.V3Prefix + "console/cs/",
}

// errNoConfig is a 503 because SDKs take 404 for "this configuration was deleted" and delete
// their local copy. After a 503 they keep it.
var errNoConfig = &request.Error{Status: http.StatusServiceUnavailable, Bare: true,
	Text: "rollcall has no configuration service; point the configuration client at a Nacos server"}

// isConfigPath leaves out the maintenance routes of Nacos' database. No SDK calls them, and
// vulnerability scanners should see that they do not exist.
func isConfigPath(path string) bool {
	under := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	return slices.ContainsFunc(configPrefixes, under) && !under("/nacos/v1/cs/ops/")
}

// noConfig responds in the error format of the API that the path belongs to.
func noConfig(r *request.Context, path string) error {
	r.V2, r.V3 = strings.HasPrefix(path, request.V2Prefix), strings.HasPrefix(path, request.V3Prefix)
	return errNoConfig
}
