package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
)

// configPrefixes are the paths of Nacos' configuration service.
var configPrefixes = []string{
	"/nacos/v1/cs/", request.V2Prefix + "cs/",
	request.V3Prefix + "client/cs/", request.V3Prefix + "admin/cs/", request.V3Prefix + "console/cs/",
}

// isConfigPath leaves out the maintenance routes of Nacos' database. No SDK calls them, and
// vulnerability scanners should see that they do not exist.
func isConfigPath(path string) bool {
	under := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	return slices.ContainsFunc(configPrefixes, under) && !under("/nacos/v1/cs/ops/")
}

// noConfigRoute is the error for a path of the configuration service that no route takes, in the format
// of the API that the path belongs to. It is nil for any other path. path is as routes are declared,
// and advice is that of wrongContextPath.
//
// The status is 503 because SDKs take 404 for "this configuration was deleted" and delete their local copy.
func noConfigRoute(r *request.Context, path, advice string) error {
	sent := r.Gin.Request.URL.Path
	if !isConfigPath(path) && !contextpath.IsConfigRoute(sent) {
		return nil
	}
	r.V2, r.V3 = strings.HasPrefix(path, request.V2Prefix), strings.HasPrefix(path, request.V3Prefix)
	text := "the configuration service has no route " + request.Shorten(r.Gin.Request.Method+" "+sent)
	if advice != "" {
		text += "; " + advice
	}
	return &request.Error{Status: http.StatusServiceUnavailable, Bare: true, Text: text}
}
