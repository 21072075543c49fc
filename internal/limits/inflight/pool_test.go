package inflight

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const mib = 1 << 20

var flood, neighbour = Client{Addr: "127.0.0.2"}, Client{User: "orders", Addr: "127.0.0.2"}

func fill(p *Pool, c Client) (held int64) {
	for p.Take(c, mib) == nil {
		held += mib
	}
	return held
}

func TestPool_RefusesTheLargestHolderFirst(t *testing.T) {
	p := New(100*mib, 0).Requests
	if held := fill(p, flood); held != 80*mib {
		t.Fatalf("a client alone holds %d MiB of 100, want 80", held/mib)
	}
	err := p.Take(flood, mib)
	if !errors.Is(err, registry.ErrOverloaded) || !strings.Contains(err.Error(), "--request-memory, 100 MiB") {
		t.Fatalf("the refusal is %v, want an overload that names the limit", err)
	}
	if held := fill(p, neighbour); held != 16*mib {
		t.Fatalf("a second client holds %d MiB of the other 20, want 16", held/mib)
	}
	if s := p.Stats(); s.Used != 96*mib || s.Refused != 3 || s.LastClient != neighbour {
		t.Fatalf("stats: %+v", s)
	}
}

func TestPool_AStrangerGetsAThird(t *testing.T) {
	if held := fill(New(99*mib, 0).Requests, Client{Addr: "127.0.0.2", Stranger: true}); held != 33*mib {
		t.Fatalf("%d MiB of 99", held/mib)
	}
}

func TestPool_WaitEndsAfterASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, start := New(100*mib, 0).Requests, time.Now()
		fill(p, flood)
		if err := p.Wait(t.Context(), flood, mib); !errors.Is(err, registry.ErrOverloaded) || time.Since(start) != time.Second {
			t.Fatalf("after %v: %v", time.Since(start), err)
		}
	})
}

func TestPool_FreedMemoryGoesToTheSmallestHolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(100*mib, 0).Requests
		fill(p, flood)
		large, small := make(chan error), make(chan error)
		go func() { large <- p.Wait(t.Context(), flood, 10*mib) }()
		synctest.Wait()
		go func() { small <- p.Wait(t.Context(), neighbour, 20*mib) }()
		synctest.Wait()
		p.Give(flood, 10*mib)
		if errSmall, errLarge := <-small, <-large; errSmall != nil || errLarge == nil {
			t.Fatalf("the client that held nothing got %v, the one that held most %v", errSmall, errLarge)
		}
	})
}

func TestHold_TheFreePartIsGrantedWhenThePoolIsFull(t *testing.T) {
	p := New(100*mib, 0).Requests
	fill(p, flood)
	h := p.Hold(flood)
	if err := h.Take(Free); err != nil {
		t.Fatal(err)
	}
	if err := h.Take(mib); err == nil || h.Bytes() != Free {
		t.Fatalf("beyond the free part: %v, holding %d", err, h.Bytes())
	}
}

func TestHold_WorkThatCanNeverFitIsNotRetryable(t *testing.T) {
	h := New(100*mib, 0).Requests.Hold(flood)
	if err := h.Take(50 * mib); err != nil {
		t.Fatal(err)
	}
	err := h.Wait(t.Context(), 50*mib)
	if _, ok := errors.AsType[*TooLargeError](err); !ok || errors.Is(err, registry.ErrOverloaded) {
		t.Fatalf("got %v", err)
	}
}

func TestHold_EverythingComesBack(t *testing.T) {
	p, random := New(8*mib, 0).Requests, rand.New(rand.NewPCG(1, 2))
	holds := make([]Hold, 20)
	for i := range holds {
		holds[i] = p.Hold(flood)
	}
	for range 20_000 {
		h, bytes := &holds[random.IntN(len(holds))], random.Int64N(mib)
		switch random.IntN(3) {
		case 0:
			_ = h.Take(bytes)
		case 1:
			h.Give(bytes)
		case 2:
			h.MoveTo([]Client{flood, neighbour}[bytes%2])
		}
		var sum int64
		for i := range holds {
			sum += max(holds[i].Bytes()-Free, 0)
		}
		if s := p.Stats(); s.Used != sum || s.Used > s.Limit {
			t.Fatalf("the holds count %d, the pool %+v", sum, s)
		}
	}
	for i := range holds {
		holds[i].Release()
	}
	if s := p.Stats(); s.Used != 0 || s.Refused == 0 || len(p.held) != 0 {
		t.Fatalf("%+v, %d clients", s, len(p.held))
	}
}
