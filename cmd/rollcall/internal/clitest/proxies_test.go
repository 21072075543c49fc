package clitest_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// begin opens a connection from a host, sends a text and waits until the node has ended it.
func (d *firstDay) begin(host, address, text string) {
	conn, err := dialFrom(host)(d.T.Context(), address)
	if err != nil {
		d.T.Fatal(err)
	}
	defer conn.Close()
	_, _ = io.WriteString(conn, text)
	_, _ = io.Copy(io.Discard, conn)
}

func TestDoctor_ShowsWhatEachNodeHasNoticedOfProxies(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.account("reader", "public:*:* r")
		d.prints("doctor", 0, "!proxy +n")

		grpcOfN2 := d.Members()[1].Node.GRPC().Addr().String()
		d.begin("127.0.2.1", grpcOfN2, "POST /Request/request HTTP/1.1\r\n\r\n")
		d.begin("127.0.2.2", grpcOfN2, "POST /Request/request HTTP/1.1\r\n\r\n")
		d.begin("127.0.2.3", strings.TrimPrefix(d.Members()[2].HTTP, "http://"), "PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n\r\n")
		d.pass(9 * time.Minute)
		d.prints("doctor", 0, `proxy +n2 +warn +gRPC port, 9m\S* ago from 127.0.2.2.*HTTP/1`, "proxy: .*mode tcp", "!127.0.2.1",
			"proxy +n3 +warn +HTTP port.*PROXY protocol", "proxy: remove send-proxy")

		d.as("reader")
		d.prints("doctor", cli.ExitDenied, "!127.0.2")

		d.as("admin")
		d.pass(2 * time.Minute)
		d.prints("doctor", 0, "!proxy +n")
	})
}
