package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// redialPause is the mean time between two attempts of a client.
	redialPause = 200 * time.Millisecond
	// admissionTimeout is how long a node may turn away all clients of a run. It starts anew with
	// each client that gets in, so it suffices for a fleet of any size.
	admissionTimeout = 30 * time.Second
)

var errNotSetUp = errors.New("the connection was not set up")

// dial opens every gRPC connection of a run, with the fleet's account. A node that paces new
// connections closes those that wait too long, so it tries again as SDKs do, until ctx ends.
// It returns once the first call has succeeded. The connection's stream ends with life.
func (f *fleet) dial(ctx, life context.Context, o simclient.Options, first func(context.Context, *simclient.Client) error) (*simclient.Client, error) {
	o.Token, o.Timeout = f.token, answerTimeout
	var c *simclient.Client
	var failure error // of the first call, on a connection that the node has accepted
	err := f.redials.try(ctx, o.Addr, func() (err error) {
		if c, err = simclient.Dial(life, o); err != nil {
			return err
		}
		if failure = first(ctx, c); failure == nil {
			return nil
		}
		defer c.Close()
		// A busy node that sees the call long before the set-up responds with 301 and closes.
		if ended(c) || strings.Contains(failure.Error(), ": error 301: ") {
			return fmt.Errorf("%w: %w", errNotSetUp, failure)
		}
		return nil
	})
	if err = cmp.Or(err, failure); err != nil {
		return nil, err
	}
	return c, nil
}

// awaitSetUp is a first call that returns when the server takes calls: the set-up has no response.
func awaitSetUp(ctx context.Context, c *simclient.Client) (err error) {
	_ = settle(ctx, func() error { // err has the outcome
		if err = c.HealthCheck(ctx); ended(c) {
			return nil
		}
		return err
	})
	return err
}

func ended(c *simclient.Client) bool {
	select {
	case <-c.Done():
		return true
	default:
		return false
	}
}

// redials is what the clients of a run know about the nodes that turn them away.
type redials struct {
	since sync.Map // by address, the time of the first failure after the last success
}

func (r *redials) try(ctx context.Context, addr string, attempt func() error) error {
	for {
		err := attempt()
		if err == nil {
			r.since.Delete(addr)
			return nil
		}
		if !turnedAway(err) {
			return err
		}
		if since, _ := r.since.LoadOrStore(addr, time.Now()); time.Since(since.(time.Time)) >= admissionTimeout {
			return fmt.Errorf("no connection was accepted for %s: %w", admissionTimeout, err)
		}
		if !clock.Sleep(ctx, redialPause/2+rand.N(redialPause)) {
			return err
		}
	}
}

// turnedAway tells whether a connection was closed or not answered.
func turnedAway(err error) bool {
	if errors.Is(err, errNotSetUp) {
		return true
	}
	if status.Code(err) != codes.Unavailable {
		return status.Code(err) == codes.DeadlineExceeded || errors.Is(err, io.EOF)
	}
	// gRPC keeps only the text of the cause. These mean no TCP connection, and another protocol.
	return !strings.Contains(err.Error(), "while dialing") && !strings.Contains(err.Error(), "http2: ")
}
