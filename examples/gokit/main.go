// Gokit is a Go kit service on rollcall's client. /hello greets, /call asks any instance of the
// service for a greeting through Go kit's balancer, and /peers lists the instances.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/go-kit/kit/endpoint"
	"github.com/go-kit/kit/sd"
	"github.com/go-kit/kit/sd/lb"
	kithttp "github.com/go-kit/kit/transport/http"
	"github.com/go-kit/log"

	"github.com/rollcall-io/rollcall/client"
)

const name = "gokit-greeter"

func main() {
	servers := strings.Split(cmp.Or(os.Getenv("REGISTRY"), "127.0.0.1:8848"), ",")
	addr := net.JoinHostPort(cmp.Or(os.Getenv("IP"), "127.0.0.1"), cmp.Or(os.Getenv("PORT"), "8080"))
	if err := run(context.Background(), servers, addr); err != nil {
		slog.Error("stopped", "error", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, servers []string, addr string) error {
	registry, err := client.New(client.Options{Servers: servers, UserAgent: name, Logger: slog.Default()})
	if err != nil {
		return err
	}
	defer registry.Close(ctx)
	service, err := registry.FollowLazy(client.ServiceName{Name: name})
	if err != nil {
		return err
	}
	peers := newInstancer(service)
	defer peers.Stop()
	endpoints := sd.NewEndpointer(peers, helloAt, log.NewLogfmtLogger(os.Stderr))
	defer endpoints.Close()

	mux := http.NewServeMux()
	for path, e := range map[string]endpoint.Endpoint{
		"/hello": func(context.Context, any) (any, error) { return "hello from " + addr, nil },
		"/peers": func(context.Context, any) (any, error) { return peers.current().Instances, nil },
		"/call":  lb.Retry(3, 5*time.Second, lb.NewRoundRobin(endpoints)),
	} {
		mux.Handle(path, kithttp.NewServer(e, kithttp.NopRequestDecoder, kithttp.EncodeJSONResponse))
	}
	return registry.ListenAndServe(ctx, &http.Server{Addr: addr, Handler: mux, ReadHeaderTimeout: 5 * time.Second},
		client.RegistrarOptions{Registrations: []client.Registration{{Service: name}}, Drain: time.Second})
}

// helloAt is the sd.Factory: it makes the endpoint that calls one instance.
func helloAt(addr string) (endpoint.Endpoint, io.Closer, error) {
	decode := func(_ context.Context, r *http.Response) (greeting any, err error) {
		err = json.NewDecoder(r.Body).Decode(&greeting)
		return greeting, err
	}
	target := &url.URL{Scheme: "http", Host: addr, Path: "/hello"}
	return kithttp.NewClient(http.MethodPost, target, kithttp.EncodeJSONRequest, decode).Endpoint(), nil, nil
}
