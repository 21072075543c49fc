package demo

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// The warehouse takes no pushes, so it is behind after each change of stock. Its interval is long enough to look at that,
// and shorter than the minute after which it would be a problem.
const (
	pollerName, polledService = "warehouse", "stock"
	pollInterval              = 50 * time.Second
)

// poller is an application that reads a list over HTTP now and then.
type poller struct{ node Node }

// fallBehind reads the list while it has only an old instance, which leaves after its successors have started.
// The poller then has one instance wrongly and lacks the others.
func (p poller) fallBehind(ctx context.Context, startSuccessors func() error) error {
	old := sdkmodel.StartNaming(sdkmodel.Options{SDK: sdkmodel.Java, Nodes: []string{p.node.GRPC}, Application: polledService})
	defer old.Close()
	instance := sdkmodel.Instance{IP: "127.0.3.9", Port: port}
	if err := old.Register(polledService, instance); err != nil {
		return err
	}
	if err := p.read(ctx); err != nil {
		return err
	}
	if err := startSuccessors(); err != nil {
		return err
	}
	return old.Deregister(polledService, instance)
}

// run polls until ctx ends.
func (p poller) run(ctx context.Context) {
	for clock.Sleep(ctx, pollInterval) {
		_ = p.read(ctx) // as an SDK does, it keeps its list until the next poll
	}
}

func (p poller) read(ctx context.Context) error {
	return p.node.call(ctx, http.MethodGet, "/v1/ns/instance/list", url.Values{"serviceName": {polledService}, "app": {pollerName}})
}

// call makes a request to one of Nacos' HTTP routes.
func (n Node) call(ctx context.Context, method, path string, query url.Values) error {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+n.HTTP+"/nacos"+path+"?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	request.Close = true
	request.Header.Set("User-Agent", "rollcall-demo")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, body)
	}
	return err
}
