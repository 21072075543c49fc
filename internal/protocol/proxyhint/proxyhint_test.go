package proxyhint

import (
	"bytes"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"
)

func newLog() (*Log, *bytes.Buffer) {
	var out bytes.Buffer
	return new(Recent).Log("HTTP", hclog.New(&hclog.LoggerOptions{Output: &out})), &out
}

func TestOpening_HintsOnceHoweverTheBytesAreSplit(t *testing.T) {
	c, _ := net.Pipe()
	for sent, want := range map[string]string{
		"PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n":         "send-proxy",
		proxyV2 + "\x21\x11":                             "send-proxy",
		preface + nginxSettings + "\x00":                 "grpc_pass",
		"POST /nacos/v1/ns/instance HTTP/1.1\r\n":        "takes gRPC",
		preface + "\x00\x00\x00\x04\x00\x00\x00\x00\x00": "",
		"xPROXY PROXY ":                                  "",
	} {
		for size := 1; size <= len(sent); size++ {
			log, out := newLog()
			for range 3 {
				opening := log.GRPCOpening()
				for part := range slices.Chunk([]byte(sent), size) {
					opening.Saw(c, part)
				}
			}
			if lines := strings.Count(out.String(), "\n"); lines != min(1, len(want)) || !strings.Contains(out.String(), want) {
				t.Fatalf("%q in parts of %d: log %q, want %q", sent, size, out, want)
			}
		}
	}
}

func TestListener_PassesBytesAndSocketOn(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer inner.Close()
	for sent, want := range map[string]string{"PROXY TCP4": "send-proxy", preface: "takes HTTP/1.1", "POST / HTTP/1.1": ""} {
		log, out := newLog()
		client, err := net.Dial("tcp", inner.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(client, sent)
		client.Close()
		c, err := log.Listener(inner).Accept()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.(syscall.Conn).SyscallConn(); err != nil {
			t.Error(err)
		}
		got, _ := io.ReadAll(c)
		c.Close()
		if string(got) != sent || (out.Len() == 0) != (want == "") || !strings.Contains(out.String(), want) {
			t.Errorf("%q: read %q, log %q, want %q", sent, got, out, want)
		}
	}
}
