package diagnose

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// withCertificate starts n1 to n3 at the ports 8841 to 8843 of the virtual network, and returns the file of their CA.
func withCertificate(t *testing.T, tweak func(*server.Options)) (s *clitest.Shell, ca string) {
	dir := pki.Dir(t.TempDir())
	if err := dir.Init([]string{"all"}, nil, 90*24*time.Hour); err != nil {
		t.Fatal(err)
	}
	commands := func() []*cobra.Command { return append(Commands(), inspect.Commands()...) }
	s, _ = clitest.Live(t, commands, func(o *server.Options) {
		o.HTTPAddr, o.GRPCAddr = "127.0.0.1:884"+o.NodeID[1:], "127.0.0.1:984"+o.NodeID[1:]
		o.HTTPS.Cert, o.HTTPS.Key = dir.Cert("all"), dir.Key("all")
		tweak(o)
	})
	t.Setenv("ROLLCALL_ADDR", "127.0.0.1:8841") // without a scheme, which --ca-file then chooses
	return s, dir.CA()
}

func callPlain(t *testing.T, method, url, agent string) {
	t.Helper()
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("User-Agent", agent)
	transport := &http.Transport{DialContext: new(sockets.Dialer).DialContext}
	defer transport.CloseIdleConnections()
	resp, err := transport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
}

func dialGRPC(t *testing.T, addr string, conf *tls.Config) (*simclient.Client, error) {
	return simclient.Dial(t.Context(), simclient.Options{Addr: addr, TLS: conf, Timeout: 5 * time.Second})
}

func TestDoctor_NamesTheClientsThatTLSRequiredWouldCutOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, ca := withCertificate(t, func(*server.Options) {})
		trust, err := api.Config{CAFile: ca}.TLS()
		if err != nil {
			t.Fatal(err)
		}
		secure, err := dialGRPC(t, "127.0.0.1:9842", trust)
		if err != nil {
			t.Fatal(err)
		}
		defer secure.Close()
		s.Until("status --ca-file "+ca, clitest.Succeeds)
		callPlain(t, http.MethodGet, "http://127.0.0.1:8841/readyz", "kube-probe/1.34")
		s.Must("doctor")
		says(t, s.Must("doctor"), "plain text - ok accepted, but no client")

		plain, err := dialGRPC(t, "127.0.0.1:9843", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer plain.Close()
		callPlain(t, http.MethodPut, "http://127.0.0.1:8842/nacos/v1/ns/instance/beat?serviceName=a&ip=127.0.0.9&port=80&app=shop", "Nacos-Java-Client:v1.4.7")
		callPlain(t, http.MethodPost, "http://127.0.0.1:8842/nacos/v1/auth/users/login", "Java/25")
		callPlain(t, http.MethodGet, "http://127.0.0.1:8843/metrics", "Prometheus/3.5.0")
		report := s.Must("doctor")
		says(t, report, "speaks gRPC in plain text", "shop at 127.0.0.1 sends plain HTTP (Nacos-Java-Client:v1.4.7)",
			"127.0.0.1 logs in over plain HTTP (Java/25)", "give Prometheus scheme: https")
		if got := strings.Count(report, "--tls-required would cut it off"); got != 4 {
			t.Errorf("%d clients in:\n%s", got, report)
		}
		s.Fails("doctor --addr 127.0.0.1:9841", cli.ExitUnavailable, "127.0.0.1:9841 is a gRPC port")
	})
}

func TestTLSRequired_BothSidesLearnTheCauseAndTheRemedy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var log strings.Builder
		var logging sync.Mutex
		s, ca := withCertificate(t, func(o *server.Options) {
			o.TLSRequired = true
			o.Logger = hclog.New(&hclog.LoggerOptions{Output: &log, Mutex: &logging, Level: hclog.Warn})
		})
		s.Until("status --ca-file "+ca, clitest.Succeeds)
		for range 3 {
			if _, err := dialGRPC(t, "127.0.0.1:9843", nil); !strings.Contains(fmt.Sprint(err), "this port requires TLS") {
				t.Errorf("gRPC: %v", err)
			}
		}
		for _, addr := range []string{"127.0.0.1:8842", "127.0.0.1:8842/nacos"} {
			r := s.Exec("services --addr http://" + addr)
			if r.Code != cli.ExitDenied || !strings.Contains(r.Stderr, "pass --ca-file") || strings.Count(r.Stderr, "\n") != 1 {
				t.Errorf("%s: %+v", addr, r)
			}
		}
		for _, command := range []string{"problems", "problems -n prod", "doctor"} {
			says(t, s.Must(command+" --ca-file "+ca), "is refused, because TLS is required: it speaks gRPC in plain text (grpc-go/",
				"it sends plain HTTP (rollcall-cli)", "turn on TLS for gRPC in its SDK", "ROLLCALL_CA_FILE")
		}
		says(t, s.Must("doctor --ca-file "+ca), "plain text - ok the client ports refuse it", "ok this machine reaches 127.0.0.1:8841 and 9841")
		logging.Lock()
		if got := strings.Count(log.String(), "refused a client for plain text"); got != 2 {
			t.Errorf("%d lines for two clients:\n%s", got, log.String())
		}
		logging.Unlock()

		t.Setenv("ROLLCALL_PASSWORD", "a password")
		s.Fails("services --user ann", cli.ExitDenied, "The password has already been sent unencrypted")
		t.Setenv("ROLLCALL_TOKEN", "a-token")
		s.Fails("services", cli.ExitDenied, "The token has already been sent unencrypted")
	})
}

func TestDoctor_FailsForANodeWhoseCertificateClientsRefuse(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		other := pki.Dir(t.TempDir())
		if err := other.Init([]string{"all"}, nil, 90*24*time.Hour); err != nil {
			t.Fatal(err)
		}
		s, ca := withCertificate(t, func(o *server.Options) {
			if o.NodeID == "n2" {
				o.HTTPS.Cert, o.HTTPS.Key = other.Cert("all"), other.Key("all")
			}
		})
		s.Until("status --ca-file "+ca, clitest.Succeeds)
		r := s.Exec("doctor --addr 127.0.0.1:8841,127.0.0.1:8842,127.0.0.1:8843 --ca-file " + ca)
		says(t, r.Stdout, "clients refuse the certificate at 127.0.0.1:8842", "unknown authority")
		if r.Code == 0 || strings.Count(r.Stdout, "clients refuse") != 1 {
			t.Errorf("exit code %d:\n%s", r.Code, r.Stdout)
		}
	})
}
