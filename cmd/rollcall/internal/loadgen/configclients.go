package loadgen

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	domain "github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// configClient is a client of one node. Its configurations are in the default namespace and group.
type configClient interface {
	publish(ctx context.Context, dataID, content string) error
	remove(ctx context.Context, dataID string) error
	// read returns "" for an absent configuration.
	read(ctx context.Context, dataID string) (string, error)
	// listen waits for one change of the content that the client holds. Call it once at a time.
	listen(ctx context.Context, dataID, held string) (<-chan notification, error)
	// report says what the client holds after a notification, as SDKs do. Otherwise it is reminded.
	report(ctx context.Context, dataID, held string) error
	close()
}

// notification is when a listener heard of a change.
type notification struct {
	at  time.Time
	err error
}

// configProtocol connects to a node, modulo the nodes.
type configProtocol struct {
	name    string
	connect func(ctx context.Context, f *fleet, node int) (configClient, error)
}

var (
	configsByHTTP = configProtocol{"HTTP", connectHTTP}
	configsByGRPC = configProtocol{"gRPC", connectGRPC}
)

const (
	configsPath = "/nacos/v1/cs/configs"
	// pollArrival is the time that a long poll gets to reach the server, which does not confirm it.
	pollArrival = 2 * time.Millisecond
)

type httpConfigs struct {
	fleet *fleet
	node  int
	polls sync.WaitGroup
}

func connectHTTP(_ context.Context, f *fleet, node int) (configClient, error) {
	return &httpConfigs{fleet: f, node: node}, nil
}

func keyForm(dataID string) string {
	return "group=" + domain.DefaultGroup + "&dataId=" + url.QueryEscape(dataID)
}

func (c *httpConfigs) failure(status int, body string) error {
	return fmt.Errorf("%s responded %d %.120s", c.fleet.opts.Addrs[c.node%len(c.fleet.opts.Addrs)], status, body)
}

func (c *httpConfigs) write(ctx context.Context, method, path, form string) error {
	status, body, _, err := c.fleet.sendForm(ctx, method, c.node, path, form, nil)
	if err == nil && (status != http.StatusOK || body != "true") {
		err = c.failure(status, body)
	}
	return err
}

func (c *httpConfigs) publish(ctx context.Context, dataID, content string) error {
	return c.write(ctx, http.MethodPost, configsPath, keyForm(dataID)+"&content="+url.QueryEscape(content))
}

func (c *httpConfigs) remove(ctx context.Context, dataID string) error {
	return c.write(ctx, http.MethodDelete, configsPath+"?"+keyForm(dataID), "")
}

func (c *httpConfigs) read(ctx context.Context, dataID string) (string, error) {
	status, body, _, err := c.fleet.send(ctx, http.MethodGet, c.node, configsPath+"?"+keyForm(dataID))
	switch {
	case err != nil, status == http.StatusNotFound:
		return "", err
	case status != http.StatusOK:
		return "", c.failure(status, body)
	}
	return body, nil
}

func (c *httpConfigs) listen(ctx context.Context, dataID, held string) (<-chan notification, error) {
	line := fmt.Sprintf("%s\x02%s\x02%x\x01", dataID, domain.DefaultGroup, md5.Sum([]byte(held)))
	heard := make(chan notification, 1)
	c.polls.Go(func() {
		status, body, _, err := c.fleet.sendForm(ctx, http.MethodPost, c.node, configsPath+"/listener",
			"Listening-Configs="+url.QueryEscape(line), http.Header{"Long-Pulling-Timeout": {"30000"}})
		if err == nil && (status != http.StatusOK || body == "") {
			err = c.failure(status, body)
		}
		heard <- notification{time.Now(), err}
	})
	clock.Sleep(ctx, pollArrival)
	return heard, nil
}

func (*httpConfigs) report(context.Context, string, string) error { return nil } // the poll has ended

func (c *httpConfigs) close() { c.polls.Wait() }

type grpcConfigs struct {
	client *simclient.Client
	heard  chan notification // holds one
}

func connectGRPC(ctx context.Context, f *fleet, node int) (configClient, error) {
	addrs, err := f.opts.grpcAddrs()
	if err != nil {
		return nil, err
	}
	c := &grpcConfigs{heard: make(chan notification, 1)}
	// The stream outlasts an interrupted run, whose configurations are still to be removed.
	c.client, err = f.dial(ctx, context.WithoutCancel(ctx), simclient.Options{Addr: addrs[node%len(addrs)], ConfigChanged: c.changed}, awaitSetUp)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (c *grpcConfigs) changed(string) {
	select {
	case c.heard <- notification{at: time.Now()}:
	default:
	}
}

func (c *grpcConfigs) publish(ctx context.Context, dataID, content string) error {
	return c.client.PublishConfig(ctx, dataID, content)
}

func (c *grpcConfigs) remove(ctx context.Context, dataID string) error {
	return c.client.RemoveConfig(ctx, dataID)
}

func (c *grpcConfigs) read(ctx context.Context, dataID string) (string, error) {
	return c.client.QueryConfig(ctx, dataID)
}

func (c *grpcConfigs) listen(ctx context.Context, dataID, held string) (<-chan notification, error) {
	err := settle(ctx, func() error {
		changed, err := c.client.ListenConfig(ctx, dataID, held)
		if changed {
			return errors.New("a node keeps reporting the newest content as changed")
		}
		return err
	})
	select {
	case <-c.heard: // of an earlier change
	default:
	}
	return c.heard, err
}

func (c *grpcConfigs) report(ctx context.Context, dataID, held string) error {
	_, err := c.listen(ctx, dataID, held)
	return err
}

func (c *grpcConfigs) close() { c.client.Close() }
