// Package demo is the shop of rollcall demo: simulated applications that register, subscribe and listen as Nacos SDKs do.
package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const group, port = "DEFAULT_GROUP", 8080

// application provides the service of its name.
type application struct {
	name     string
	sdk      sdkmodel.SDK
	replicas int
	calls    []string
}

// listens reports whether it has a configuration. The other SDKs would delay the demo by 5 s until they first listen.
func (a application) listens() bool { return a.sdk.Name == sdkmodel.Java.Name }

func (a application) dataID() string { return a.name + ".properties" }

// The instances of shop[i] have the addresses 127.0.(i+1).1 and up.
var shop = []application{
	{"orders", sdkmodel.Java, 3, []string{"payments", "stock", "shipping"}},
	{"payments", sdkmodel.Java, 2, nil},
	{"stock", sdkmodel.Go, 2, nil},
	{"shipping", sdkmodel.Go, 1, nil},
	{"catalog", sdkmodel.Java, 2, []string{"stock"}},
	{"cart", sdkmodel.Java, 2, []string{"catalog", "orders"}},
	{"reports", sdkmodel.Python, 1, []string{"orders"}},
	{"gateway", sdkmodel.Java, 2, []string{"cart", "catalog", "orders"}},
}

// Node has the addresses of a ready node.
type Node struct{ HTTP, GRPC, Console string }

// Run starts the shop, says what to try, and then reports what the applications notice until ctx ends.
func Run(ctx context.Context, node Node, out io.Writer) error {
	if err := publishSettings(node); err != nil {
		return fmt.Errorf("publish the shop's configurations: %w", err)
	}
	if err := releaseTools(ctx, node); err != nil {
		return fmt.Errorf("release the shop's MCP server: %w", err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	pods, ctx := errgroup.WithContext(ctx)
	lines, warehouse := log.New(out, "", 0), poller{node}
	if err := warehouse.fallBehind(ctx, func() error { return startPods(ctx, pods, node, lines) }); err != nil {
		stop()
		return cmp.Or(pods.Wait(), fmt.Errorf("start %s: %w", pollerName, err))
	}
	lines.Print(guide(node))
	warehouse.run(ctx)
	return pods.Wait()
}

// startPods runs every instance in pods, and returns when all have started.
func startPods(ctx context.Context, pods *errgroup.Group, node Node, lines *log.Logger) error {
	var started []chan struct{}
	for i, app := range shop {
		for n := range app.replicas {
			ip := netip.AddrFrom4([4]byte{127, 0, byte(i + 1), byte(n + 1)})
			p := &pod{application: app, ip: ip, zone: string(rune('a' + n%2)), log: lines, started: make(chan struct{})}
			p.options = sdkmodel.Options{SDK: app.sdk, Nodes: []string{node.GRPC}, Application: app.name, Source: ifLocal(ip)}
			started = append(started, p.started)
			pods.Go(func() error { return p.run(ctx) })
		}
	}
	for _, one := range started {
		select {
		case <-one:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// releaseTools adds an MCP server whose endpoints are the instances of catalog.
func releaseTools(ctx context.Context, node Node) error {
	return node.call(ctx, http.MethodPost, "/v3/admin/ai/mcp", url.Values{
		"serverSpecification": {`{"name":"catalog-tools","version":"1.0","protocol":"mcp-streamable","description":"Lets an assistant search the shop",
			"remoteServerConfig":{"exportPath":"/mcp"}}`},
		"toolSpecification": {`{"tools":[{"name":"find_products","description":"Finds products by a part of their name",
			"inputSchema":{"type":"object","properties":{"text":{"type":"string"}},"required":["text"]}}]}`},
		"endpointSpecification": {`{"type":"REF","data":{"namespaceId":"public","groupName":"` + group + `","serviceName":"catalog"}}`},
	})
}

func publishSettings(node Node) error {
	client := sdkmodel.StartConfigs(sdkmodel.Options{SDK: sdkmodel.Java, Nodes: []string{node.GRPC}})
	defer client.Close()
	for _, app := range shop {
		if !app.listens() {
			continue
		}
		if err := client.Publish(group, app.dataID(), "greeting=Welcome\n"); err != nil {
			return err
		}
	}
	return nil
}

// ifLocal is ip if a client can connect from it. macOS has only 127.0.0.1.
func ifLocal(ip netip.Addr) netip.Addr {
	l, err := net.Listen("tcp", netip.AddrPortFrom(ip, 0).String())
	if err != nil {
		return netip.Addr{}
	}
	_ = l.Close() // nobody has connected
	return ip
}

// guide gives each command --addr, so that none can reach a real cluster through a saved context or ROLLCALL_ADDR.
func guide(node Node) string {
	instances := 0
	for _, app := range shop {
		instances += app.replicas
	}
	return strings.NewReplacer("CONSOLE", node.Console, "ADDR", "--addr "+node.HTTP).Replace(fmt.Sprintf(`A shop of %d simulated applications with %d instances is running on a temporary node.
They register, subscribe and listen as Nacos SDKs do, but serve no requests.

  Console           CONSOLE
  Dependency graph  CONSOLEservice?service=orders&tab=dependencies
  Who is behind     CONSOLEservice?service=stock&tab=consumers

Try these in another terminal, and watch the console:

1. A service dies of a bad configuration. See who waits for it, roll back, and see how long it was down.
     echo crash=true | rollcall configs set payments.properties -f - ADDR
     rollcall problems ADDR
     rollcall configs rollback payments.properties ADDR
     rollcall events --summary --limit 5 ADDR

2. Take an instance out of traffic, and wait until no consumer has it in its list.
     rollcall drain orders 127.0.1.1 --wait ADDR
     rollcall undrain orders 127.0.1.1 ADDR

3. Change a configuration, and wait until every listener has it.
     echo greeting=Hello | rollcall configs set gateway.properties -f - --wait ADDR

4. See a consumer that is behind: warehouse reads the list of stock only every %.0f s.
     rollcall drain stock 127.0.3.1 --for 2m ADDR
     rollcall subscribers stock ADDR

Ctrl-C ends the demo and deletes its data.

`, len(shop)+1, instances, pollInterval.Seconds()))
}
