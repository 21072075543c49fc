package transport

import (
	"context"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// countingPeer answers each call of Term with its number.
type countingPeer struct {
	peerpb.UnimplementedPeerServer
	second         func(context.Context) error
	streams, calls atomic.Uint64

	port    *mux.Mux
	address string
	caller  *Peers
}

func (p *countingPeer) Term(ctx context.Context, _ *peerpb.TermRequest) (_ *peerpb.TermResponse, err error) {
	n := p.calls.Add(1)
	if n == 2 && p.second != nil {
		err = p.second(ctx)
	}
	return &peerpb.TermResponse{Term: n}, err
}

func (p *countingPeer) TermStream(stream peerpb.Peer_TermStreamServer) error {
	p.streams.Add(1)
	return ServeCalls(stream, p.Term)
}

func (p *countingPeer) start(t *testing.T) *countingPeer {
	l, err := network.Listen(network.FreeAddress())
	if err != nil {
		t.Fatal(err)
	}
	p.port = mux.New(mux.Options{Listener: l, Dial: network.Dial, Secret: []byte("0123456789abcdef"), Self: func() mux.Identity { return mux.Identity{Node: "n"} }})
	p.address, p.caller = l.Addr().String(), NewPeers(p.port)
	server := grpc.NewServer()
	peerpb.RegisterPeerServer(server, p)
	go server.Serve(p.port.RPC())
	t.Cleanup(func() { p.caller.Close(); server.Stop(); p.port.Close() })
	return p
}

// want makes a call that must have the given number, or fail for 0.
func (p *countingPeer) want(ctx context.Context, t *testing.T, number uint64) {
	t.Helper()
	client, err := p.caller.Connected(ctx, p.address)
	if err != nil {
		t.Fatal(err)
	}
	if resp, err := client.Term(ctx, &peerpb.TermRequest{}); resp.GetTerm() != number {
		t.Fatalf("answer to call %d, %v; want %d", resp.GetTerm(), err, number)
	}
}

func TestStreamCall_OpensOneStream(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := new(countingPeer).start(t)
		for n := range uint64(5) {
			p.want(t.Context(), t, n+1)
		}
		if got := p.streams.Load(); got != 1 {
			t.Errorf("%d streams", got)
		}
	})
}

func TestStreamCall_LateAnswerIsNotTakenForTheNext(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		impatient, giveUp := context.WithCancel(t.Context())
		p := (&countingPeer{second: func(ctx context.Context) error { giveUp(); <-ctx.Done(); return nil }}).start(t)
		p.want(t.Context(), t, 1)
		p.want(impatient, t, 0)
		p.want(t.Context(), t, 3)
	})
}

func TestStreamCall_FailedCallIsNotRepeated(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := (&countingPeer{second: func(context.Context) error { return status.Error(codes.Unavailable, "gone") }}).start(t)
		for _, number := range []uint64{1, 0, 3} {
			p.want(t.Context(), t, number)
		}
	})
}

func TestStreamCall_StreamOfABrokenConnectionIsNotUsed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := new(countingPeer).start(t)
		p.want(t.Context(), t, 1)
		p.port.Disconnect(func(mux.Identity) bool { return true })
		p.caller.conns[p.address].WaitForStateChange(t.Context(), connectivity.Ready)
		p.want(t.Context(), t, 2)
	})
}
