package transport

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"
)

type fixedDelay time.Duration

func (fixedDelay) Publishers() map[netip.Addr]bool { return nil }

func (d fixedDelay) Delay() time.Duration { return time.Duration(d) }

// storm is clients that have connected at once, in virtual time.
type storm struct {
	*Listener
	admitted, closed atomic.Int64
	wg               sync.WaitGroup
}

func newStorm(t *testing.T, clients int, perSecond float64, load Load) *storm {
	network := bufconn.Listen(1)
	s := &storm{Listener: Listen(network, clients, perSecond, load)}
	s.wg.Go(func() {
		for {
			c, err := s.Accept()
			if err != nil {
				return
			}
			s.admitted.Add(1)
			_, _ = c.Write([]byte{1})
		}
	})
	for range clients {
		c, err := network.Dial()
		if err != nil {
			t.Fatal(err)
		}
		s.wg.Go(func() {
			if _, err := c.Read(make([]byte, 1)); errors.Is(err, io.EOF) {
				s.closed.Add(1)
			}
		})
	}
	t.Cleanup(func() { _ = s.Close(); s.wg.Wait() })
	return s
}

func (s *storm) after(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestAdmission_PaceFollowsTheLoad(t *testing.T) {
	for name, c := range map[string]struct {
		load        Load
		burst, more int64
	}{
		"idle":       {fixedDelay(50 * time.Microsecond), 100, 0},
		"busy":       {fixedDelay(8 * time.Millisecond), 32, 25},
		"overloaded": {fixedDelay(time.Second), 6, 5},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorm(t, 100, 1000, c.load)
				s.after(0)
				burst := s.admitted.Load()
				s.after(100 * time.Millisecond)
				if more := s.admitted.Load() - burst; burst != c.burst || more != c.more {
					t.Errorf("%d came in at once and %d in 100 ms, want %d and %d", burst, more, c.burst, c.more)
				}
			})
		})
	}
}

func TestAdmission_WhoCannotBeServedInTimeIsClosedAtItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorm(t, 1000, 2000, fixedDelay(time.Second))
		s.after(400 * time.Millisecond)
		if s.HoldsBack() || s.Waiting() == 0 {
			t.Errorf("after a short wait: holds back %v, %d waiting", s.HoldsBack(), s.Waiting())
		}
		s.after(2500 * time.Millisecond)
		if !s.HoldsBack() || s.closed.Load() != 0 {
			t.Errorf("after 2.9 s: holds back %v, %d closed", s.HoldsBack(), s.closed.Load())
		}
		s.after(150 * time.Millisecond)
		admitted, closed := s.admitted.Load(), s.closed.Load()
		if closed == 0 || admitted+closed != 1000 || int64(s.TurnedAway()) != closed || s.Open() != admitted {
			t.Errorf("after 3 s: %d admitted, %d closed, %d counted as turned away, %d open", admitted, closed, s.TurnedAway(), s.Open())
		}
		if s.after(4 * time.Second); !s.HoldsBack() {
			t.Error("the last client had no time to register")
		}
		if s.after(2 * time.Second); s.HoldsBack() {
			t.Error("still holds back")
		}
	})
}

func TestAdmission_ANodeThatHasTimeClosesNobody(t *testing.T) {
	for delay, clients := range map[time.Duration]int64{0: 1500, calmDelay / 2: 800} {
		synctest.Test(t, func(t *testing.T) {
			s := newStorm(t, int(clients), 2000, fixedDelay(delay))
			if s.after(2500 * time.Millisecond); delay == 0 && s.admitted.Load() != 1500 {
				t.Errorf("an idle node has admitted %d of 1500 when the SDKs are about to give up", s.admitted.Load())
			}
			if s.after(10 * time.Second); s.admitted.Load() != clients {
				t.Errorf("with a delay of %s, %d were admitted and %d closed", delay, s.admitted.Load(), s.closed.Load())
			}
		})
	}
}

func TestAdmission_AbandonedConnectionsDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorm(t, 3000, 2000, fixedDelay(calmDelay/2))
		if s.after(abandonedAfter - time.Second); s.closed.Load() != 0 {
			t.Errorf("%d were closed early", s.closed.Load())
		}
		if s.after(2 * time.Second); s.Waiting() != 0 {
			t.Errorf("%d still wait, long after their SDKs have given up", s.Waiting())
		}
	})
}

// stalled is a node that gets no CPU for as long as it says.
type stalled time.Duration

func (stalled) Publishers() map[netip.Addr]bool { return nil }

func (d stalled) Delay() time.Duration {
	time.Sleep(time.Duration(d))
	return time.Duration(d)
}

func TestAdmission_ClosesNobodyOutsideAStorm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorm(t, 64, 2000, stalled(100*time.Millisecond))
		s.after(10 * time.Second)
		if s.admitted.Load() != 64 || s.TurnedAway() != 0 {
			t.Errorf("%d admitted and %d turned away, want 64 and 0", s.admitted.Load(), s.TurnedAway())
		}
	})
}

func TestAdmission_CloseEndsAcceptAndClosesWhoWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorm(t, acceptBurst+10, 0.001, fixedDelay(0))
		s.after(0)
		if err := s.Close(); err != nil {
			t.Error(err)
		}
		s.after(0)
		if s.closed.Load() != 10 || s.Open() != acceptBurst {
			t.Errorf("%d closed and %d open, want 10 and %d", s.closed.Load(), s.Open(), acceptBurst)
		}
		if _, err := s.Accept(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("Accept after Close: %v", err)
		}
	})
}

// failingOnce is a listener whose first Accept finds no descriptor.
type failingOnce struct {
	net.Listener
	failed bool
}

var errNoDescriptor = errors.New("too many open files")

func (l *failingOnce) Accept() (net.Conn, error) {
	if !l.failed {
		l.failed = true
		return nil, errNoDescriptor
	}
	return l.Listener.Accept()
}

func TestAdmission_GoesOnAfterAnError(t *testing.T) {
	network := bufconn.Listen(1)
	l := Listen(&failingOnce{Listener: network}, 1, 1000, fixedDelay(0))
	defer l.Close()
	if _, err := l.Accept(); !errors.Is(err, errNoDescriptor) {
		t.Fatalf("first Accept: %v", err)
	}
	if _, err := network.Dial(); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Accept(); err != nil {
		t.Errorf("second Accept: %v", err)
	}
}
