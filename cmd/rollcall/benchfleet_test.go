package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

func TestBenchFleet_SaysWhatDoesNotListen(t *testing.T) {
	t.Setenv("ROLLCALL_USER", "")
	serve := func(h http.HandlerFunc) string {
		node := httptest.NewServer(h)
		t.Cleanup(node.Close)
		return node.Listener.Addr().String()
	}
	var asked atomic.Bool
	dead, alive := freeport.FreeAddress(t), serve(func(http.ResponseWriter, *http.Request) {})
	dying := serve(func(http.ResponseWriter, *http.Request) {
		if asked.Swap(true) {
			panic(http.ErrAbortHandler)
		}
	})
	for _, c := range []struct {
		addr, grpcAddr, user string
		code                 int
		says                 string
	}{
		{dead, dead, "", cli.ExitUnavailable, "is a node running there?"},
		{dead, dead, "ann", cli.ExitUnavailable, "is a node running there?"},
		{dying, dead, "", cli.ExitUnavailable, "a node no longer responds"},
		{alive, dead, "", cli.ExitUnavailable, "--grpc-addr"},
		{alive, alive, "", cli.ExitFailure, "check the gRPC address"},
		{alive, alive, "ann", cli.ExitFailure, "as ann"},
	} {
		var stderr strings.Builder
		args := []string{"bench", "fleet", "--apps", "110", "--conns", "2", "--addr", c.addr, "--grpc-addr", c.grpcAddr, "--user", c.user}
		if code := run(t.Context(), args, io.Discard, &stderr); code != c.code || !strings.Contains(stderr.String(), c.says) {
			t.Errorf("%+v: exit code %d, %s", c, code, &stderr)
		}
	}
}
