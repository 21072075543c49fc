package perf

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	// lifetime is how long a connection, an instance or a configuration of the churn stays.
	lifetime = 15 * time.Second
	// churnTimeout bounds a call of the churn.
	churnTimeout = 10 * time.Second
	// Some services and configurations last, and see ever new instances and contents.
	lastingServices, lastingConfigs = 20, 10
	// metadataSize makes the lists of HTTP instances fill their cache, and the log its segments.
	metadataSize = 4000
	// maxLives bounds the lives of one kind at a time; more count as failures.
	maxLives = 2000
	// printedFailures is how many failures of a run are printed.
	printedFailures = 20
)

// churn begins short lives at fixed rates. Life n of a kind uses names that no other has used.
type churn struct {
	to            []*nodes.Node
	ctx           context.Context // ends with the churn
	lives, failed atomic.Int64
}

// startChurn multiplies the rates by pace. stop ends all lives and waits for them.
func startChurn(to []*nodes.Node, pace float64) (c *churn, stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	c = &churn{to: to, ctx: ctx}
	var group sync.WaitGroup
	// At these rates a second, the timeline, the events for watches, the cache of HTTP lists and the deleted
	// configurations fill within half an hour.
	for _, kind := range []struct {
		rate float64
		life func(n int) error
	}{{3, c.application}, {1, c.listener}, {7.5, c.httpInstance}, {6, c.passingConfig}, {1, c.republish}} {
		group.Go(func() { c.repeat(time.Duration(float64(time.Second)/(kind.rate*pace)), kind.life) })
	}
	return c, func() { cancel(); group.Wait() }
}

func (c *churn) repeat(every time.Duration, life func(n int) error) {
	var group errgroup.Group
	group.SetLimit(maxLives)
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for n := 0; c.ctx.Err() == nil; n++ {
		if !group.TryGo(func() error { c.note(life(n)); return nil }) {
			c.note(errors.New("too many lives have not ended"))
		}
		select {
		case <-c.ctx.Done():
		case <-ticker.C:
		}
	}
	_ = group.Wait() // note has taken the errors
}

func (c *churn) note(err error) {
	if c.lives.Add(1); err != nil && c.failed.Add(1) <= printedFailures {
		fmt.Println("failed:", err)
	}
}

func (c *churn) node(n int) *nodes.Node { return c.to[n%len(c.to)] }

func newService(kind string, n int) serviceRef {
	return serviceRef{fmt.Sprint(kind, "-namespace-", n/10), fmt.Sprint(kind, "-group-", n/2), fmt.Sprint(kind, "-service-", n)}
}

func lastingConfig(n int) configRef {
	return configRef{"DEFAULT_GROUP", fmt.Sprint("lasting-", n%lastingConfigs)}
}

// application registers in a new service, or one in five in a lasting one, and subscribes to both.
// Every other one deregisters before it closes.
func (c *churn) application(n int) error {
	conn, err := dialNaming(c.node(n).GRPC, churnTimeout, nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	own, other := newService("grpc", n), publicService(fmt.Sprint("lasting-", n/5%lastingServices))
	if n%5 == 0 {
		own, other = other, own
	}
	if err := own.register(conn, loopback(n), firstPort); err != nil {
		return err
	}
	for _, s := range []serviceRef{own, other} {
		if _, err := s.subscribe(conn); err != nil {
			return err
		}
	}
	if sleep(c.ctx.Done(), lifetime) && n%2 == 0 {
		return own.deregister(conn, loopback(n), firstPort)
	}
	return nil
}

// listener listens to a lasting configuration and to one that never exists.
func (c *churn) listener(n int) error {
	conn, err := dialConfig(c.node(n).GRPC, churnTimeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	err = errors.Join(lastingConfig(n).listen(conn), configRef{"DEFAULT_GROUP", fmt.Sprint("absent-", n)}.listen(conn))
	sleep(c.ctx.Done(), lifetime)
	return err
}

// httpInstance registers, lists and beats. One in four is left to expire.
func (c *churn) httpInstance(n int) error {
	s := newService("http", n)
	form := nodes.Instance{Service: s.group + "@@" + s.name, IP: loopback(n), Port: firstPort + 1}.Form()
	form.Set("namespaceId", s.namespace)
	form.Set("metadata", fmt.Sprintf(`{"preserved.heart.beat.timeout":"%d","preserved.ip.delete.timeout":"%[1]d","filler":"%[2]s"}`,
		lifetime.Milliseconds(), noise(n, metadataSize)))
	err := c.send(n, http.MethodPost, nodes.NS+"/instance", form)
	form.Del("metadata")
	for k := range c.to {
		err = errors.Join(err, c.send(k, http.MethodGet, nodes.NS+"/instance/list", form))
	}
	if !sleep(c.ctx.Done(), lifetime/2) {
		return err
	}
	err = errors.Join(err, c.send(n, http.MethodPut, nodes.NS+"/instance/beat", form))
	if sleep(c.ctx.Done(), lifetime/2) && n%4 != 0 {
		err = errors.Join(err, c.send(n, http.MethodDelete, nodes.NS+"/instance", form))
	}
	return err
}

// passingConfig publishes, reads and deletes a new configuration.
func (c *churn) passingConfig(n int) error {
	const route = "/nacos/v1/cs/configs"
	form := url.Values{"tenant": {fmt.Sprint("tenant-", n/10)}, "group": {fmt.Sprint("group-", n/2)}, "dataId": {fmt.Sprint("passing-", n)}}
	form.Set("content", noise(n, contentSize))
	err := c.send(n, http.MethodPost, route, form)
	form.Del("content")
	err = errors.Join(err, c.send(n, http.MethodGet, route, form))
	if sleep(c.ctx.Done(), lifetime) {
		err = errors.Join(err, c.send(n, http.MethodDelete, route, form))
	}
	return err
}

func (c *churn) republish(n int) error {
	conn, err := dialConfig(c.node(n).GRPC, churnTimeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	return lastingConfig(n).publish(conn, n)
}

func (c *churn) send(n int, method, path string, form url.Values) error {
	ctx, cancel := context.WithTimeout(context.Background(), churnTimeout)
	defer cancel()
	a, err := c.node(n).SendRaw(ctx, method, "http://"+c.node(n).HTTP+path+"?"+form.Encode(), "")
	if err == nil && a.Status != http.StatusOK {
		err = fmt.Errorf("%s %s on %s: %d %.200s", method, path, c.node(n).ID, a.Status, a.Body)
	}
	return err
}
