package diagnose

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// tlsMember has a certificate for HTTP and more settings, each NAME=VALUE. Without tls_required it is a member of 1.4.0.
func tlsMember(id string, more ...string) apiv1.NodeDiagnostics {
	settings := map[string]string{"grpc_addr": ":9848", "http_tls_cert_file": "n.pem", "grpc_tls_cert_file": "", "http_tls_required": "false"}
	for _, setting := range more {
		name, value, _ := strings.Cut(setting, "=")
		settings[name] = value
	}
	return apiv1.NodeDiagnostics{ID: id, Details: &apiv1.NodeDetails{Settings: settings}}
}

const tlsOptional, tlsRequired = "tls_required=false", "tls_required=true"

func warningsOf(findings []finding) string {
	var text strings.Builder
	for _, f := range findings {
		if f.Result != passed {
			fmt.Fprintln(&text, f.Node, f.Detail)
		}
	}
	return text.String()
}

func expectWarning(t *testing.T, name string, findings []finding, want string) {
	t.Helper()
	got := warningsOf(findings)
	if !strings.HasPrefix(got, want) || strings.Count(got, "\n") != min(1, len(want)) {
		t.Errorf("%s: %q, want %q", name, got, want)
	}
}

func TestCompareSettings_JudgesTLSByItsEffect(t *testing.T) {
	for name, row := range map[string]struct {
		n1, others []string
		want       string
	}{
		"an upgrade":            {nil, []string{tlsOptional}, ""},
		"a repeated file":       {[]string{tlsOptional, "grpc_tls_cert_file=n.pem"}, []string{tlsOptional}, ""},
		"a repeated flag":       {[]string{tlsRequired, "http_tls_required=true"}, []string{tlsRequired}, ""},
		"one is open":           {[]string{tlsOptional}, []string{tlsRequired}, "n1 --tls-required is false, but true on n2,n3"},
		"1.4.0 cannot be other": {nil, []string{tlsRequired}, "n1 --tls-required is false, but true on n2,n3"},
	} {
		nodes := []apiv1.NodeDiagnostics{tlsMember("n1", row.n1...), tlsMember("n2", row.others...), tlsMember("n3", row.others...)}
		expectWarning(t, name, compareSettings(nodes), row.want)
	}
}

func TestHalfMeasures_AreNamed(t *testing.T) {
	for settings, want := range map[string]string{
		"":                                  "",
		tlsRequired:                         "",
		"http_tls_required=true":            "n1 only HTTP refuses plain text",
		"http_tls_required=true grpc_addr=": "",
		"http_tls_client_ca_file=ca " + tlsRequired:             "n1 only HTTP asks clients for a certificate",
		"grpc_tls_client_ca_file=ca http_tls_required=true":     "n1 only gRPC asks clients for a certificate",
		"grpc_tls_client_ca_file=ca http_tls_client_ca_file=ca": "",
	} {
		expectWarning(t, settings, checkHalfMeasures([]apiv1.NodeDiagnostics{tlsMember("n1", strings.Fields(settings)...)}), want)
	}
}

func TestPlainClients_NoneIsSaidOnlyIfAllMembersCanTell(t *testing.T) {
	const unknown = "n2 the clients that --tls-required would cut off are not known: "
	n1 := tlsMember("n1", tlsOptional)
	for name, row := range map[string]struct {
		d     apiv1.Diagnostics
		notes []string
		err   error
		want  string
	}{
		"all can":        {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1}}},
		"1.4.0":          {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1, tlsMember("n2")}}, want: unknown + "1.4.0"},
		"no certificate": {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1, tlsMember("n2", tlsOptional, "http_tls_cert_file=")}}, want: unknown + "plain HTTP"},
		"silent":         {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1}, Unreachable: []string{"n2"}}, want: unknown + "no response"},
		"silent later":   {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1}}, notes: []string{"not known"}, want: " not known"},
		"failed":         {d: apiv1.Diagnostics{Nodes: []apiv1.NodeDiagnostics{n1}}, err: errors.New("broken"), want: " not checked: broken"},
	} {
		findings := judgePlainClients(row.d, apiv1.Mistakes{Notes: row.notes}, row.err)
		if len(findings) != 1 {
			t.Errorf("%s: %v", name, findings)
		}
		expectWarning(t, name, findings, row.want)
	}
}
