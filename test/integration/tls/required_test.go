package tls_test

import (
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

func TestClientPorts_ShareACertificateAndCloseOnlyAsTheyAreTold(t *testing.T) {
	dir := authority(t, "n1")
	known := identity(t, dir, "n1")
	anonymous := &tls.Config{RootCAs: known.RootCAs}
	forHTTP := func(o *server.Options) { o.HTTPS.Cert, o.HTTPS.Key = dir.Cert("n1"), dir.Key("n1") }
	forGRPC := func(o *server.Options) { o.GRPCTLSCertFile, o.GRPCTLSKeyFile = dir.Cert("n1"), dir.Key("n1") }
	required := func(o *server.Options) { o.TLSRequired = true }
	const everybody, withTLS, withCertificate = "plain anonymous known", "anonymous known", "known"
	for name, row := range map[string]struct {
		certificate, more func(*server.Options)
		http, grpc        string
		watched           int
	}{
		"of HTTP":           {forHTTP, func(*server.Options) {}, everybody, everybody, 1},
		"of gRPC":           {forGRPC, func(*server.Options) {}, everybody, everybody, 1},
		"required":          {forHTTP, required, withTLS, withTLS, 1},
		"of gRPC, required": {forGRPC, required, withTLS, withTLS, 1},
		"HTTP required":     {forHTTP, func(o *server.Options) { o.HTTPS.Required = true }, withTLS, everybody, 1},
		"CA of HTTP":        {forHTTP, func(o *server.Options) { o.HTTPS.ClientCA = dir.CA() }, withCertificate, everybody, 1},
		"CA of gRPC":        {forHTTP, func(o *server.Options) { o.GRPCTLSClientCAFile = dir.CA() }, everybody, withCertificate, 2},
	} {
		t.Run(name, func(t *testing.T) {
			m := cluster.Start(t, 1, func(o *server.Options) {
				o.GRPCAddr = "127.0.0.1:0"
				row.certificate(o)
				row.more(o)
			}).Members()[0]
			for who, conf := range map[string]*tls.Config{"plain": nil, "anonymous": anonymous, "known": known} {
				scheme := "https://"
				if conf == nil {
					scheme = "http://"
				}
				status, err := call(conf, http.MethodGet, scheme+m.Node.HTTPAddr()+"/metrics")
				if (status == http.StatusOK) != strings.Contains(row.http, who) {
					t.Errorf("HTTP, %s: %d, %v", who, status, err)
				}
				if err := publish(t, m, conf, 1); (err == nil) != strings.Contains(row.grpc, who) {
					t.Errorf("gRPC, %s: %v", who, err)
				}
			}
			for _, probe := range []string{"/livez", "/readyz"} {
				if status, err := call(nil, http.MethodGet, "http://"+m.Node.HTTPAddr()+probe); status != http.StatusOK {
					t.Errorf("%s: %d, %v", probe, status, err)
				}
			}
			metrics := read(t, known, "https://"+m.Node.HTTPAddr()+"/metrics")
			if got := strings.Count(metrics, "\nrollcall_tls_certificate_problem{"); got != row.watched {
				t.Errorf("%d ports can raise an alert, want %d", got, row.watched)
			}
		})
	}
}

func TestClientPorts_TheCertificateOfAPortThatIsOffIsNotRead(t *testing.T) {
	m := cluster.Start(t, 1, func(o *server.Options) {
		o.GRPCAddr, o.GRPCTLSCertFile, o.GRPCTLSKeyFile = "off", "gone.pem", "gone-key.pem"
	}).Members()[0]
	if status, err := call(nil, http.MethodGet, "http://"+m.Node.HTTPAddr()+"/metrics"); status != http.StatusOK {
		t.Errorf("%d, %v", status, err)
	}
}

func TestRequired_NamesTheFlagsOfItsCertificate(t *testing.T) {
	o := server.DefaultOptions()
	o.TLSRequired = true
	const needs = "--tls-required: needs --http-tls-cert-file and --http-tls-key-file"
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), needs) {
		t.Errorf("without a certificate: %v", err)
	}
	o.TLSCertFile, o.TLSKeyFile = "n1.pem", "n1-key.pem"
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), needs) || !strings.Contains(err.Error(), "--tls-cert-file is only for the peer port") {
		t.Errorf("with that of the peer port: %v", err)
	}
}

// read returns the body of the response to a GET.
func read(t *testing.T, conf *tls.Config, url string) string {
	t.Helper()
	resp, err := (&http.Client{Transport: &http.Transport{TLSClientConfig: conf, DisableKeepAlives: true}}).Get(url)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return string(body)
}
