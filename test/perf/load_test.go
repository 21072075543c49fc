package perf

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const (
	perService = 20
	// stride is a prime, so that consecutive requests hit different services.
	stride = 7919
	// patience bounds every wait; it only ends a run that hangs.
	patience = 2 * time.Minute
)

// request is one kind of HTTP request about an instance, and a text in its good answer.
type request struct {
	route, extra, want string
	service            string // empty spreads the instances over services of perService
}

var (
	register = request{
		route: "POST " + nodes.NS + "/instance", extra: "&" + cluster.Timeouts(300_000, 900_000, 1_800_000), want: "ok",
	}
	deregister = request{route: "DELETE " + nodes.NS + "/instance", want: "ok"}
	beat       = request{route: "PUT " + nodes.NS + "/instance/beat", want: `"code":10200`}
	list       = request{route: "GET " + nodes.NS + "/instance/list", want: `"hosts":[{`}
)

// client is one keep-alive connection. It shares the cores with the nodes, and net/http's
// client would use as much CPU as they do.
type client struct {
	targets []*nodes.Node
	at      int
	conn    net.Conn
	reader  *bufio.Reader
	body    bytes.Buffer
}

// insist repeats a request about instance i on the next node until it succeeds.
func (c *client) insist(r request, i int) error {
	for deadline := time.Now().Add(patience); ; c.at++ {
		err := c.send(r, i)
		if err == nil || time.Now().After(deadline) {
			return err
		}
		c.close()
		time.Sleep(5 * time.Millisecond)
	}
}

func (c *client) send(r request, i int) (err error) {
	if c.conn == nil {
		if c.conn, err = net.Dial("tcp", c.targets[c.at%len(c.targets)].HTTP); err != nil {
			return err
		}
		c.reader = bufio.NewReader(c.conn)
	}
	c.conn.SetDeadline(time.Now().Add(patience))
	_, err = fmt.Fprintf(c.conn, "%s?serviceName=%s&ip=10.%d.%d.%d&port=80%s HTTP/1.1\r\nHost: n\r\n\r\n",
		r.route, cmp.Or(r.service, "s"+strconv.Itoa(i/perService)), i>>16&255, i>>8&255, i&255, r.extra)
	if err != nil {
		return err
	}
	resp, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	c.body.Reset()
	if _, err := c.body.ReadFrom(resp.Body); err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK || !bytes.Contains(c.body.Bytes(), []byte(r.want)) {
		return fmt.Errorf("%s: %d %.100s", r.route, resp.StatusCode, c.body.Bytes())
	}
	return nil
}

func (c *client) close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// load sends requests over conns connections. next maps the number of a request to its
// instance, or ends the load. load returns the duration of the slowest request.
func load(b *testing.B, to []*nodes.Node, conns int, r request, next func(n int) (int, bool)) time.Duration {
	var sent atomic.Int64
	var group sync.WaitGroup
	slowest := make([]time.Duration, conns)
	for k := range conns {
		group.Go(func() {
			c := client{targets: to, at: k}
			defer c.close()
			for {
				i, more := next(int(sent.Add(1)) - 1)
				if !more {
					return
				}
				began := time.Now()
				if err := c.insist(r, i); err != nil {
					b.Error(err)
					return
				}
				slowest[k] = max(slowest[k], time.Since(began))
			}
		})
	}
	group.Wait()
	return slices.Max(slowest)
}

// between yields each instance from first up to, but excluding, end.
func between(first, end int) func(int) (int, bool) {
	return func(n int) (int, bool) { return first + n, first+n < end }
}

// scattered yields count instances spread over the first size.
func scattered(count, size int) func(int) (int, bool) {
	return func(n int) (int, bool) { return n * stride % size, n < count }
}

// during yields instances spread over the first size, for a duration from now.
func during(d time.Duration, size int) func(int) (int, bool) {
	end := time.Now().Add(d)
	return func(n int) (int, bool) { return n * stride % size, time.Now().Before(end) }
}

// total sums a metric over nodes.
func total(b *testing.B, series string, of ...*nodes.Node) (sum float64) {
	b.Helper()
	for _, n := range of {
		value, err := n.Metric(series)
		if err != nil {
			b.Fatal(err)
		}
		sum += value
	}
	return sum
}

func binary(b *testing.B) string {
	path, err := nodes.Build(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	return path
}
