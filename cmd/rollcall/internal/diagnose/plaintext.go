package diagnose

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const plainTextCheck = "plain text"

// clientTLS is what a member's settings mean for its client ports.
type clientTLS struct {
	// shares is false up to 1.4.0, where a certificate serves only its own port and nobody looks for plain text.
	shares                 bool
	hasCertificate         bool
	servesGRPC             bool
	httpClosed, grpcClosed bool
	httpCA, grpcCA         bool
}

func clientTLSOf(n apiv1.NodeDiagnostics) (c clientTLS) {
	if n.Details == nil {
		return c
	}
	settings := n.Details.Settings
	required := settings["tls_required"] == "true"
	_, c.shares = settings["tls_required"]
	c.servesGRPC = settings["grpc_addr"] != ""
	c.hasCertificate = settings["http_tls_cert_file"] != "" || c.servesGRPC && settings["grpc_tls_cert_file"] != ""
	c.httpCA = settings["http_tls_client_ca_file"] != ""
	c.grpcCA = settings["grpc_tls_client_ca_file"] != ""
	c.httpClosed = required || c.httpCA || settings["http_tls_required"] == "true"
	c.grpcClosed = required || c.grpcCA || !c.servesGRPC
	return c
}

func (c clientTLS) closed() bool { return c.httpClosed && c.grpcClosed }

// halfMeasures are the settings that guard one client port, although the other gives the same access.
var halfMeasures = []struct {
	applies        func(clientTLS) bool
	detail, advice string
}{
	{func(c clientTLS) bool { return c.httpClosed && !c.grpcClosed }, "only HTTP refuses plain text: SDKs can still use the gRPC port unencrypted", closeBoth},
	{func(c clientTLS) bool { return c.grpcClosed && !c.httpClosed }, "only gRPC refuses plain text: logins and the HTTP API can still be unencrypted", closeBoth},
	{func(c clientTLS) bool { return c.httpCA && !c.grpcCA }, "only HTTP asks clients for a certificate: the gRPC port lets them in without one",
		"set --grpc-tls-client-ca-file too, once all gRPC clients have a certificate"},
	{func(c clientTLS) bool { return c.grpcCA && !c.httpCA }, "only gRPC asks clients for a certificate: the HTTP port lets them in without one",
		"set --http-tls-client-ca-file too, once all HTTP clients have a certificate"},
}

const closeBoth = "once no client uses plain text, restart the members one at a time with --tls-required, which needs a release after 1.4.0"

// idsWithTLS lists the members whose client ports are as selected.
func idsWithTLS(nodes []apiv1.NodeDiagnostics, selected func(clientTLS) bool) string {
	return idsWhere(nodes, func(n apiv1.NodeDiagnostics) bool { return selected(clientTLSOf(n)) })
}

// checkPlainText says how far a cluster with a certificate is from --tls-required. It only warns.
func checkPlainText(ctx context.Context, c *api.Client, d apiv1.Diagnostics) []finding {
	if idsWithTLS(d.Nodes, func(c clientTLS) bool { return c.hasCertificate }) == "" {
		return nil
	}
	findings := checkHalfMeasures(d.Nodes)
	allClosed := idsWithTLS(d.Nodes, func(c clientTLS) bool { return !c.closed() }) == ""
	if allClosed && len(d.Unreachable) == 0 {
		return append(findings, finding{plainTextCheck, "", passed, "the client ports refuse it", ""})
	}
	found, err := readMistakes(ctx, c, apiv1.MistakePlainText)
	return append(findings, judgePlainClients(d, found, err)...)
}

func checkHalfMeasures(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	for _, half := range halfMeasures {
		if ids := idsWithTLS(nodes, func(c clientTLS) bool { return c.servesGRPC && half.applies(c) }); ids != "" {
			findings = append(findings, finding{plainTextCheck, ids, warned, half.detail, half.advice})
		}
	}
	return findings
}

// judgePlainClients says that there is none only if every member could tell.
func judgePlainClients(d apiv1.Diagnostics, found apiv1.Mistakes, err error) (findings []finding) {
	for i := range found.Items {
		found.Items[i].Summary += "; --tls-required would cut it off"
	}
	findings = listMistakes(plainTextCheck, found)
	unknown := func(ids, why, advice string) {
		if ids != "" {
			findings = append(findings, finding{plainTextCheck, ids, warned, "the clients that --tls-required would cut off are not known: " + why, advice})
		}
	}
	old := idsWithTLS(d.Nodes, func(c clientTLS) bool { return !c.shares && !c.closed() })
	unknown(old, "1.4.0 does not record them", "upgrade all members, and run doctor again")
	unknown(idsWithTLS(d.Nodes, func(c clientTLS) bool { return c.shares && !c.hasCertificate }),
		"plain HTTP is recorded only with a certificate", "give all members --http-tls-cert-file and --http-tls-key-file")
	unknown(strings.Join(slices.Sorted(slices.Values(d.Unreachable)), ","), "no response", "")
	if err != nil && old == "" { // 1.4.0 refuses the question
		findings = append(findings, finding{plainTextCheck, "", warned, notChecked(err), ""})
	}
	if len(findings) > 0 {
		return findings
	}
	return []finding{{plainTextCheck, "", passed, "accepted, but no client is connected without TLS, and none has sent plain HTTP in the last 10 minutes " +
		"or since a member's restart", "restart the members one at a time with --tls-required; first check rare callers, such as pipelines and stop hooks"}}
}
