package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckPeers_TellsAFailedLookupFromAClosedPort(t *testing.T) {
	for _, c := range []struct{ id, err, advice string }{
		{"n2", "dial peer n2.test:7848: dial tcp: lookup n2.test: i/o timeout", "name servers of n1"},
		{"n1", "dial peer n1.test:7848: dial tcp: lookup n1.test on 127.0.0.2:53: no such host", "add it to DNS or correct --advertise of n1"},
		{"n2", "dial peer n2.test:7848: dial tcp: lookup n2.test on 127.0.0.2:53: no such host", "start n2"},
		{"", "dial peer n2.tset:7848: dial tcp: lookup n2.tset on 127.0.0.2:53: no such host", "--join of n1"},
		{"n2", "dial peer n2.test:7848: dial tcp 127.0.0.3:7848: connect: connection refused", "open its peer port"},
	} {
		got := checkPeers(apiv1.NodeDiagnostics{ID: "n1", Peers: []apiv1.PeerProbe{{ID: c.id, Error: c.err}}})
		if len(got) != 1 || !strings.Contains(got[0].Advice, c.advice) || (got[0].Result == warned) != (c.id == "n1") {
			t.Errorf("%s: %+v, want advice about %q", c.err, got, c.advice)
		}
	}
}
