// Package configapi serves the HTTP routes of Nacos' configuration service: v1, v2 and v3. It only
// translates; the rules are in packages config and configservice. It starts no goroutines: a long poll
// waits in that of its request.
//
// Routes declare only that they need an account, since one path may act on one key or on many. Handlers
// reach configurations only through call.configs, which checks the caller's permission for each key.
package configapi

import (
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Limits of a request's body, in bytes.
const (
	// maxForm allows for content in which every byte is percent-encoded, and for the attributes.
	maxForm = 3*config.MaxContent + 1<<20
	// maxArchive bounds a zip, both ways.
	maxArchive = configzip.MaxPacked
	// maxUpload allows for the multipart form around a zip.
	maxUpload = maxArchive + 64<<10
)

// Callers knows who sends requests. It is safe for concurrent use.
type Callers interface {
	// Bind is the configuration service as the authenticated caller may use it.
	Bind(*request.Context) configservice.Access
	// Address is the client's IP address, as far as proxies are trusted.
	Address(*request.Context) string
	// Refused counts and records that the caller was refused a key.
	Refused(r *request.Context, err error)
}

// Options configure an API. All are required.
type Options struct {
	Callers Callers
	// Namespaces are the records of namespaces.
	Namespaces func() []registry.Namespace
	// Ready is nil while this node serves clients.
	Ready func() error
	// CutOff reports whether this node has long been without a leader.
	CutOff func() bool
	// MaxPolls bounds the long polls that wait.
	MaxPolls int
}

// API is safe for concurrent use.
type API struct {
	Options
	polls *waitingRoom
}

// New makes an API.
func New(o Options) *API { return &API{Options: o, polls: newWaitingRoom(o.MaxPolls)} }

// EndPolls ends all long polls, present and future, as if nothing had changed. It does not block.
func (a *API) EndPolls() { a.polls.close() }

// ReadParams reads the parameters of a request for one of the routes.
func ReadParams(r *request.Context) error {
	req := r.Gin.Request
	if req.Method != http.MethodPost {
		return r.ReadParams()
	}
	if strings.HasSuffix(req.URL.Path, "/import") || strings.Contains(req.URL.RawQuery, "import=true") {
		return r.ReadLargeParams(maxForm, maxUpload)
	}
	return r.ReadLargeParams(maxForm, maxForm)
}
