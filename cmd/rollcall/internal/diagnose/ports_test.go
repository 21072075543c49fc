package diagnose

import (
	"io"
	"net"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// serve handles the connections to an address until the test ends.
func serve(t *testing.T, address string, handle func(net.Conn)) {
	listener, err := memnet.Current().Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
}

// publish forwards a port as Docker does, which accepts a connection also if the target refuses.
func publish(t *testing.T, address, target string) {
	serve(t, address, func(outer net.Conn) {
		var dialer sockets.Dialer
		inner, err := dialer.DialContext(t.Context(), "tcp", target)
		if err != nil {
			return
		}
		go func() {
			defer inner.Close()
			_, _ = io.Copy(inner, outer)
		}()
		_, _ = io.Copy(outer, inner)
	})
}

func TestDoctor_TriesThePortsThatAnSDKWould(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const httpAddr, grpcAddr = "127.0.0.1:8848", "127.0.0.1:9848"
		cluster.Start(t, 1, func(o *server.Options) {
			o.HTTPAddr = httpAddr
			o.GRPCAddr = grpcAddr
		})
		for _, port := range []string{"18841", "18842", "18843", "18844"} {
			publish(t, "127.0.0.1:"+port, httpAddr)
		}
		publish(t, "127.0.0.1:19841", grpcAddr)
		publish(t, "127.0.0.1:19843", "127.0.0.1:1")
		serve(t, "127.0.0.1:19844", func(c net.Conn) { _, _ = io.WriteString(c, "HTTP/1.1 400 Bad Request\r\n\r\n") })

		s := clitest.New(t, Commands)
		s.Until("doctor --addr "+httpAddr, clitest.Succeeds)
		for addr, want := range map[string]string{
			"127.0.0.1:8848":                  `ok +this machine reaches 127.0.0.1:8848 and 9848`,
			"127.0.0.1:18841":                 `ok +this machine reaches 127.0.0.1:18841 and 19841`,
			"127.0.0.1:18842":                 `(?s)FAIL [^\n]*19842.*forward 19842 as TCP to the gRPC port`,
			"127.0.0.1:18843":                 `FAIL .*19843 does not answer as a gRPC port`,
			"127.0.0.1:18844":                 `FAIL .*19844 does not answer as a gRPC port`,
			"127.0.0.1:18841,127.0.0.1:18842": `FAIL .*19842`,
		} {
			r := s.Exec("doctor --addr " + addr)
			fails := strings.Contains(want, "FAIL")
			if !regexp.MustCompile(want).MatchString(r.Stdout) || (r.Code == cli.ExitFailure) != fails {
				t.Errorf("%s: want %s in\n%+v", addr, want, r)
			}
		}
		s.Fails("doctor --addr 127.0.0.1:19841", cli.ExitUnavailable, "127.0.0.1:19841 is a gRPC port")
	})
}

func TestCheckPorts_WarnsOfAMembersOwnPortOnlyWhereClientsMayUseIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for _, address := range []string{"127.0.1.1:8848", "127.0.0.1:18848", "127.0.0.1:80"} {
			serve(t, address, func(net.Conn) {})
		}
		open := apiv1.NodeDiagnostics{ID: "open", HTTPAddress: "127.0.1.1:8848"}
		closed := apiv1.NodeDiagnostics{ID: "closed", HTTPAddress: "127.0.1.2:8848"}
		lone := apiv1.NodeDiagnostics{ID: "lone", HTTPAddress: ":8848"}
		for _, c := range []struct {
			addr  string
			nodes []apiv1.NodeDiagnostics
			want  string
		}{
			{"127.0.1.1", []apiv1.NodeDiagnostics{open, closed}, "open:ok closed:warn"},
			{"127.0.0.1:18848", []apiv1.NodeDiagnostics{open, closed}, ":ok open:ok closed:warn"},
			{"127.0.0.1:18848", []apiv1.NodeDiagnostics{closed}, ":ok"},
			{"127.0.0.1:18848", []apiv1.NodeDiagnostics{lone}, "lone:ok"},
			{"http://127.0.0.1", []apiv1.NodeDiagnostics{lone}, ""},
			{"127.0.1.1:8849,127.0.1.1:8848", []apiv1.NodeDiagnostics{lone}, ":warn lone:ok"},
			{"http://127.0.0.1:18848/rollcall", []apiv1.NodeDiagnostics{open}, "open:ok"},
			{"127.0.1.1", []apiv1.NodeDiagnostics{open, {ID: "grpc", HTTPAddress: "127.0.1.2:8848", GRPCPort: 9848}}, "open:ok grpc:warn"},
			{"127.0.0.1:18848", []apiv1.NodeDiagnostics{{ID: "usual", HTTPAddress: ":8848", GRPCPort: 9848}}, "usual:" + failed},
			{"127.0.0.1:18848", []apiv1.NodeDiagnostics{{ID: "moved", HTTPAddress: ":8848", GRPCPort: 9900}}, "moved:warn"},
		} {
			client, err := api.New(api.Config{Addrs: strings.Split(c.addr, ",")})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range checkPorts(t.Context(), client, c.nodes) {
				got = append(got, f.Node+":"+f.Result)
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("%s: got %q, want %q", c.addr, got, c.want)
			}
		}
	})
}

func TestCheckPorts_NamesTheCauseOfAGivenAddress(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		serve(t, "127.0.1.1:8848", func(net.Conn) {})
		client, err := api.New(api.Config{Addrs: []string{"127.0.1.1", "127.0.1.9"}})
		if err != nil {
			t.Fatal(err)
		}
		found := checkPorts(t.Context(), client, []apiv1.NodeDiagnostics{{ID: "n1", HTTPAddress: "127.0.1.1:8848", GRPCPort: 9900}})
		if len(found) != 2 {
			t.Fatalf("findings: %+v", found)
		}
		if !regexp.MustCompile(`needs port 9848.*--grpc-addr has put at 9900`).MatchString(found[0].Advice) {
			t.Errorf("for a moved gRPC port: %s", found[0].Advice)
		}
		if !strings.Contains(found[1].Advice, "--addr or the context") {
			t.Errorf("for a mistyped address: %s", found[1].Advice)
		}
	})
}
