package tls_test

import (
	"crypto/tls"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func authority(t *testing.T, nodes ...string) pki.Dir {
	dir := pki.Dir(t.TempDir())
	must(t, dir.Init(nodes, nil, time.Hour))
	return dir
}

// identity shows the certificate of a node and trusts the CAs that the directory has now.
func identity(t *testing.T, dir pki.Dir, node string) *tls.Config {
	conf, err := tlsconf.Files{Cert: dir.Cert(node), Key: dir.Key(node), ClientCA: dir.CA()}.Read()
	must(t, err)
	conf.RootCAs = conf.ClientCAs
	return conf
}

// call makes one request on a connection of its own. The status is 0 after an error.
func call(conf *tls.Config, method, url string) (int, error) {
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		return 0, err
	}
	resp, err := (&http.Transport{TLSClientConfig: conf, DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return 0, err
	}
	return resp.StatusCode, resp.Body.Close()
}

func TestHTTPS_WhoIsServed(t *testing.T) {
	dir := authority(t, "n1")
	known, stranger := identity(t, dir, "n1"), identity(t, authority(t, "x"), "x")
	stranger.RootCAs = known.RootCAs
	outdated, cbc := known.Clone(), known.Clone()
	outdated.MinVersion, outdated.MaxVersion, outdated.CipherSuites = tls.VersionTLS10, tls.VersionTLS11, nil
	cbc.MaxVersion, cbc.CipherSuites = tls.VersionTLS12, []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA}
	for name, mode := range map[string]struct {
		required         bool
		clientCA         string
		plain, anonymous int
	}{
		"side by side":        {plain: 200, anonymous: 200},
		"required":            {required: true, plain: 403, anonymous: 200},
		"client certificates": {clientCA: dir.CA(), plain: 403},
	} {
		t.Run(name, func(t *testing.T) {
			addr := cluster.Start(t, 1, func(o *server.Options) {
				o.HTTPS.Files = tlsconf.Files{Cert: dir.Cert("n1"), Key: dir.Key("n1"), ClientCA: mode.clientCA}
				o.HTTPS.Required = mode.required
			}).Members()[0].Node.HTTPAddr()
			expect := func(who string, conf *tls.Config, url string, want int) {
				if got, err := call(conf, http.MethodGet, url); got != want {
					t.Errorf("%s: %d, %v; want %d", who, got, err, want)
				}
			}
			secure := "https://" + addr + "/metrics"
			expect("plain", nil, "http://"+addr+"/metrics", mode.plain)
			expect("plain probe", nil, "http://"+addr+"/livez", 200)
			expect("known certificate", known, secure, 200)
			expect("no certificate", &tls.Config{RootCAs: known.RootCAs}, secure, mode.anonymous)
			expect("foreign certificate", stranger, secure, mode.anonymous)
			expect("TLS 1.1", outdated, secure, 0)
			expect("CBC", cbc, secure, 0)
		})
	}
}
