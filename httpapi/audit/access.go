package audit

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The actions of access records. Anybody can cause these, so they are rate limited and have a file
// of their own: a flood cannot rotate a change away.
const (
	ActionLogin  = accessPrefix + "login"
	ActionLogout = accessPrefix + "logout"
	// ActionRefused is any other request whose credentials were not accepted.
	ActionRefused = accessPrefix + "refused"

	accessPrefix = "auth."
)

// Limits of the access records of one action and outcome.
const (
	perMinute        = 120
	perAddressMinute = 20
)

// accessPath returns the file of access records: audit.access.log beside audit.log.
func accessPath(path string) string {
	ext := filepath.Ext(path)
	return strings.TrimSuffix(path, ext) + ".access" + ext
}

// Refused records credentials that the gRPC port did not accept. A nil Log records nothing.
func (l *Log) Refused(name, address string, err error) {
	if l != nil {
		l.write(apiv1.AuditRecord{Origin: apiv1.Origin{Address: address}, Request: grpcRequest, Action: ActionRefused,
			Target: name, Outcome: "refused", Error: err.Error()})
	}
}

// limiter has a window for each action and outcome, so that failed logins cannot hide the one
// that succeeds.
type limiter map[[2]string]*window

type window struct {
	start     time.Time
	written   int
	byAddress map[string]int // at most perMinute entries
	skipped   uint64
}

// admit reports whether r is to be written, and notes in it how many were left out before it.
func (l limiter) admit(r *apiv1.AuditRecord) bool {
	class := [2]string{r.Action, r.Outcome}
	if l[class] == nil {
		l[class] = new(window)
	}
	w := l[class]
	if w.byAddress == nil || r.Time.Sub(w.start).Abs() >= time.Minute {
		w.start, w.written, w.byAddress = r.Time, 0, map[string]int{}
	}
	if w.written >= perMinute || w.byAddress[r.Address] >= perAddressMinute {
		w.skipped++
		return false
	}
	w.written++
	w.byAddress[r.Address]++
	r.Skipped, w.skipped = w.skipped, 0
	return true
}
