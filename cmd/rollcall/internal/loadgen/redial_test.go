package loadgen

import (
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

// The first connection is closed, and the next finds nobody listening.
func TestDial_EveryLoadTriesAgainAfterACloseButNotAfterARefusal(t *testing.T) {
	for name, dial := range map[string]func(*fleet) error{
		"grpc": func(f *fleet) error {
			g := &grpcRun{run: &run{fleet: f}, addrs: f.opts.GRPCAddrs, clients: make(connections, 1)}
			return g.connect(t.Context(), 0, 0)
		},
		"compare": func(f *fleet) error {
			_, err := f.connect(t.Context(), simclient.Options{Addr: f.opts.GRPCAddrs[0]})
			return err
		},
		"configs": func(f *fleet) error {
			_, err := connectGRPC(t.Context(), f, 0)
			return err
		},
	} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		var node sync.WaitGroup
		node.Go(func() {
			if conn, err := l.Accept(); err == nil {
				l.Close()
				conn.Close()
			}
		})
		addrs := []string{l.Addr().String()}
		if err := dial(newFleet(Options{Addrs: addrs, GRPCAddrs: addrs})); err == nil || !strings.Contains(err.Error(), "refused") {
			t.Errorf("%s: %v", name, err)
		}
		l.Close()
		node.Wait()
	}
}

// The clock is synctest's.
func TestRedials_LastWhileANodeAcceptsOthers(t *testing.T) {
	closed := status.Error(codes.Unavailable, "error reading server preface: EOF")
	synctest.Test(t, func(t *testing.T) {
		var r redials
		turn := time.Now().Add(3 * admissionTimeout)
		err := r.try(t.Context(), "busy", func() error {
			if time.Now().After(turn) {
				return nil
			}
			return errors.Join(closed, r.try(t.Context(), "busy", func() error { return nil }))
		})
		if err != nil {
			t.Errorf("while others get in: %v", err)
		}
		if err := r.try(t.Context(), "full", func() error { return closed }); !errors.Is(err, closed) {
			t.Errorf("while nobody gets in: %v", err)
		}
	})
}

func TestTurnedAway_IsNeitherAnAccountNorAnotherProtocol(t *testing.T) {
	for err, want := range map[error]bool{
		status.Error(codes.DeadlineExceeded, "context deadline exceeded"):                       true,
		status.Error(codes.Unavailable, "error reading server preface: http2: frame too large"): false,
		errors.New("error 403: user not found"):                                                 false,
	} {
		if turnedAway(err) != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}
