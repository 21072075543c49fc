package bootstrap

import (
	"errors"
	"strings"
	"testing"
)

func TestExplain_NamesWhatToCheck(t *testing.T) {
	for text, want := range map[string]string{
		"closed by peer, perhaps for another cluster secret, or a proxy between the nodes that ends TLS": "--cluster-secret-file",
		"a proxy between the nodes ends TLS, or only the other node has --tls-cert-file":                 "forward the peer port as TCP",
		"TLS handshake: closed by peer: the node is stopping, or runs 1.4.0 without --tls-cert-file":     "--tls-cert-file",
		"the address is not a peer port":                      "--join",
		"demands the encrypted handshake: upgrade that node":  "upgrade it",
		"dial tcp 10.1.4.0:7848: connect: connection refused": "",
	} {
		if got := explain(errors.New(text)); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q is explained as %q, want %q", text, got, want)
		}
	}
}
