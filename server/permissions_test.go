package server_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
)

// aboutNoGroup are the routes at which even an entitled user sees and changes nothing of a group. They are
// walked like all others. Any other route must prove that the walk's requests reach its data.
var aboutNoGroup = regexp.MustCompile(strings.Join([]string{
	`/(operator|ops|core|loader|auth|actuator|console/(health|server|namespaces?))(/|$)`,
	`/health(/server|/checkers|/liveness|/readiness)?$`, `/selector/types$`, `/client/distro$`, `/serverlist$`, `/ai/capabilities$`, `^GET /(metrics|livez|readyz)$`,
	`/api/v1/(members|namespace|mirror/keep|quota|user|role|permission|token|signing-key|switch|whoami|login|sign-in|oidc|webhook|clients/rebalance|configs/namespace|configs/hold|configs/trim|configs/secrets)`,
	`/api/v1/(status|cluster|budget|leases|verification|diagnostics|openapi.json|backup/manifest|backup/restore)$`,
}, "|"))

// mayDoNothing are the routes other than GET whose status 200 does not say that a write was permitted.
var mayDoNothing = regexp.MustCompile(`/login$|/auth(/users?)?/admin$|/cs/|/checksum$|/link/wait$|/plan$|/configs/secrets$|/config/rollout$|/configs/rollouts$|/v1/batch$`)

// successTells are the routes whose responses hold none of the secrets, so that a success counts as one.
var successTells = regexp.MustCompile(`/(rt/service|checksum|instance/beat|backup|subscribers/wait|(standing-drain|fallback|link)/wait|link/changes|(links|failover)/check|application)$|/ns/client(/list|/(publish|subscribe)/list|/service/.*)?$`)

// keepsDrafts are the routes that make, show and discard drafts. No other may show one, not even to an administrator.
var keepsDrafts = regexp.MustCompile(`^/api/v1/configs/drafts?(\?|$)`)

// afterDrafts name the keys of a draft to those who may read them.
var afterDrafts = regexp.MustCompile(`^/api/v1/(audit|configs/draft/approve)`)

type walk struct {
	*twogroups.World
	t      *testing.T
	router *gin.Engine
	*requests
}

func TestEveryRoute_KeepsGroupsApart(t *testing.T) {
	world := twogroups.Start(t)
	w := walk{world, t, world.Node.Router().(*gin.Engine), newRequests(t, world)}
	routes := slices.DeleteFunc(w.router.Routes(), func(r gin.RouteInfo) bool {
		// HEAD and a slash at the end repeat a route. A log-out would end the token with which the walk goes on.
		return r.Method == http.MethodHead || strings.HasSuffix(r.Path, "/") || r.Path == "/api/v1/logout"
	})
	for _, user := range []string{twogroups.Reader, twogroups.Auditor, twogroups.Writer, twogroups.Approver} {
		w.RenewConfigs()
		for _, route := range routes {
			w.refuses(user, route)
			if len(w.Node.State().Configs().Drafts) == 0 { // its author has discarded it
				w.RenewConfigs()
			}
		}
	}
	w.RenewConfigs()
	for _, reads := range []bool{true, false} { // reads first, while the subject has its listener
		for _, route := range routes {
			if name := route.Method + " " + route.Path; reads == (route.Method == http.MethodGet) && !aboutNoGroup.MatchString(name) && !w.serves(route) {
				t.Errorf("%s shows and changes nothing even for an entitled user: teach the walk its parameters in permissions_requests_test.go. "+
					"If it shows no names, list it in aboutNoGroup and test its permissions yourself", name)
			}
		}
	}
}

// refuses checks that no request of a user shows or changes more than it may.
func (w walk) refuses(user string, route gin.RouteInfo) {
	before, mustRefuse := w.Protected(user), route.Method != http.MethodGet && !mayDoNothing.MatchString(route.Path)
	mustRefuse = mustRefuse && (user != twogroups.Approver || !keepsDrafts.MatchString(route.Path))
	readsAll := user == twogroups.Auditor || user == twogroups.Approver
	tells := successTells.MatchString(route.Path)
	for r := range w.of(route) {
		status, text := w.send(user, r)
		succeeded := r.foreign && status < http.StatusBadRequest
		switch {
		case !readsAll && (shows(text) || succeeded && tells):
			w.t.Errorf("%s is shown a secret by %v: %.400s", user, r, text)
		case !w.Protected(user).Same(before):
			w.t.Errorf("%s changed the state with %v", user, r)
		case succeeded && mustRefuse:
			w.t.Errorf("%s is not refused %v: %d %.400s", user, r, status, text)
		default:
			continue
		}
		return
	}
}

// serves reports whether one of the same requests shows or changes something for a user who is entitled.
func (w walk) serves(route gin.RouteInfo) bool {
	user := twogroups.Owner
	if route.Method == http.MethodGet || route.Path == "/api/v1/fallback" {
		user = twogroups.Admin
	}
	before := w.Protected(user)
	for r := range w.of(route) {
		status, text := w.send(user, r)
		if after := w.Protected(user); !after.SameServices(before) {
			w.RenewServices()
			return true
		} else if !after.Same(before) {
			w.RenewConfigs()
			return true
		}
		if shows(text) || status == http.StatusOK && successTells.MatchString(route.Path) {
			return true
		}
	}
	return false
}

// shows also takes the response to a long poll for a secret: it says that the content is not the client's.
func shows(text string) bool {
	return twogroups.Shows(text) || strings.Contains(text, "%02"+twogroups.Theirs+"%01")
}

// send returns the headers and the body of the response, unpacked if it is a zip.
func (w walk) send(user string, r request) (status int, text string) {
	req := httptest.NewRequestWithContext(w.t.Context(), r.method, r.target, strings.NewReader(r.body))
	req.RemoteAddr = "127.0.0.1:1"
	req.Header = http.Header{"Authorization": {"Bearer " + w.Token(user)}, "Content-Type": {r.media},
		"Long-Pulling-Timeout": {"30000"}, "Long-Pulling-Timeout-No-Hangup": {"true"}}
	response := httptest.NewRecorder()
	w.router.ServeHTTP(patient{response}, req)
	body := response.Body.Bytes()
	text = fmt.Sprintf("%v\n%s", response.Header(), body)
	if bytes.HasPrefix(body, []byte("PK")) {
		for _, file := range must(zip.NewReader(bytes.NewReader(body), int64(len(body)))).File {
			text += string(must(io.ReadAll(must(file.Open()))))
		}
	}
	if strings.Contains(text, twogroups.Drafted) && !keepsDrafts.MatchString(r.target) && !afterDrafts.MatchString(r.target) {
		w.t.Errorf("%s is shown a draft by %v: %.400s", user, r, text)
	}
	return response.Code, text
}

// patient accepts the deadlines that streaming routes set.
type patient struct{ *httptest.ResponseRecorder }

func (patient) SetReadDeadline(time.Time) error  { return nil }
func (patient) SetWriteDeadline(time.Time) error { return nil }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
