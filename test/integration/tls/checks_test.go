package tls_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

func onAllPorts(dir pki.Dir) func(*server.Options) {
	return func(o *server.Options) {
		o.HTTPS.Cert, o.HTTPS.Key = dir.Cert(o.NodeID), dir.Key(o.NodeID)
		o.GRPCAddr, o.GRPCTLSCertFile, o.GRPCTLSKeyFile = "127.0.0.1:0", o.HTTPS.Cert, o.HTTPS.Key
		o.TLSCertFile, o.TLSKeyFile, o.TLSCAFile, o.ClusterSecretFile = o.HTTPS.Cert, o.HTTPS.Key, dir.CA(), ""
	}
}

// awaitProblem waits until all ports report a problem, and checks which certificate they use.
func awaitProblem(t *testing.T, c *cluster.Cluster, end time.Time) {
	m := c.Members()[0]
	for _, port := range []string{"peer", "http", "grpc"} {
		c.Until("a problem of the port "+port, func() bool {
			return strings.Contains(m.Metrics(t), fmt.Sprintf("rollcall_tls_certificate_problem{port=%q} 1", port))
		})
		want := fmt.Sprintf(`rollcall_tls_certificate_expiry_timestamp_seconds{certificate="leaf",port=%q} %g`, port, float64(end.Unix()))
		if !strings.Contains(m.Metrics(t), want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
}

func TestChecks_AnExpiredCertificateIsRefusedOnReloadAndStillStartsANode(t *testing.T) {
	dir := authority(t, "n1")
	client := identity(t, dir, "n1")
	c := cluster.Start(t, 1, onAllPorts(dir))
	m := c.Members()[0]

	must(t, dir.Renew([]string{"n1"}, nil, -time.Minute))
	awaitProblem(t, c, client.Certificates[0].Leaf.NotAfter)
	_, err := call(client, http.MethodGet, "https://"+m.Node.HTTPAddr()+"/livez")
	must(t, err)
	must(t, publish(t, m, client, 1))
	must(t, peerWith(t, m, client, ""))

	m.Stop()
	m.Start()
	c.WaitReady()
	awaitProblem(t, c, identity(t, dir, "n1").Certificates[0].Leaf.NotAfter)
	report, err := m.Call(http.MethodGet, "/api/v1/diagnostics", "")
	if err != nil || strings.Count(report.Body, "it expired at") != 3 {
		t.Errorf("diagnostics: %s, %v", report.Body, err)
	}
}
