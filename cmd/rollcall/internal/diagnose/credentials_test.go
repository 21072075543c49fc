package diagnose

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckCredentials_WarnsAndNeverFails(t *testing.T) {
	type node = apiv1.NodeDiagnostics
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	soon, late := now.AddDate(0, 0, 29), now.AddDate(0, 0, 31)
	with := func(c apiv1.Certificate) node { return node{Certificates: []apiv1.Certificate{c}} }
	for _, test := range []struct {
		node           node
		result, detail string
	}{
		{with(apiv1.Certificate{ExpiresAt: late}), passed, "certificate expires at 2030-02-01"},
		{with(apiv1.Certificate{ExpiresAt: soon}), warned, "certificate expires at 2030-01-30"},
		{with(apiv1.Certificate{ExpiresAt: late, CAExpiresAt: soon}), warned, "CA expires at 2030-01-30"},
		{with(apiv1.Certificate{ExpiresAt: now, Problem: "it expired"}), warned, "it expired"},
		{with(apiv1.Certificate{ExpiresAt: late, Refused: "no usage"}), warned, "not in use: no usage"},
		{node{Auth: true}, warned, "--auth-strict-password-change is off"},
		{node{Auth: true, StrictPasswordChange: true}, passed, "--auth-strict-password-change is on"},
	} {
		found := checkCredentials([]node{test.node, {ID: "without TLS and accounts"}}, now)
		if len(found) != 1 || found[0].Result != test.result || !strings.Contains(found[0].Detail, test.detail) {
			t.Errorf("got %+v, want %s: %s", found, test.result, test.detail)
		}
	}
}
