package perf

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

const (
	// workerEnv holds the JSON of a clientWorker, and makes the test binary that worker.
	workerEnv = "ROLLCALL_PERF_CLIENT_WORKER"

	serviceSize    = 5
	subscriptions  = 10
	healthInterval = 5 * time.Second
	idleRounds     = 3
	oneDiesOf      = 10
)

// The steps of a worker: a line on its input, to which it responds with a line.
const (
	stepPublish   = "publish"
	stepSubscribe = "subscribe"
	stepIdle      = "idle"
	stepReconnect = "reconnect"
	stepDone      = "done"
)

func TestMain(m *testing.M) {
	if addrs := os.Getenv(bystanderEnv); addrs != "" {
		runBystanders(addrs)
		return
	}
	if sdk := os.Getenv(modelEnv); sdk != "" {
		runModelAgent(sdk)
		return
	}
	text := os.Getenv(workerEnv)
	if text == "" {
		os.Exit(m.Run())
	}
	var w clientWorker
	err := json.Unmarshal([]byte(text), &w)
	if err == nil {
		err = w.run()
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// clientWorker holds Count of the Total clients of BenchmarkClients. It is a process of its own,
// because all of them together need more file descriptors than one process may have.
type clientWorker struct {
	First, Count, Total int
	AtOnce              int
	Addrs               []string
	Token, CAFile       string

	tls     *tls.Config
	clients []*simclient.Client
}

func (w *clientWorker) run() error {
	if w.CAFile != "" {
		pem, err := os.ReadFile(w.CAFile)
		if err != nil {
			return err
		}
		w.tls = &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS13}
		w.tls.RootCAs.AppendCertsFromPEM(pem)
	}
	w.clients = make([]*simclient.Client, w.Count)
	steps := map[string]func() error{
		stepPublish:   func() error { return w.each(w.publish) },
		stepSubscribe: func() error { return w.each(w.subscribe) },
		stepReconnect: func() error { return w.each(w.reconnect) },
		stepIdle:      w.idle,
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); fmt.Println(stepDone) {
		if err := steps[lines.Text()](); err != nil {
			return err
		}
	}
	return nil
}

func (w *clientWorker) each(step func(ctx context.Context, i int) error) error {
	var group errgroup.Group
	group.SetLimit(w.AtOnce)
	for i := range w.clients {
		group.Go(func() error { return step(context.Background(), i) })
	}
	return group.Wait()
}

// service is the k-th service of client i; it publishes in the 0th. Every service has serviceSize
// instances and ten times as many subscribers, whatever the size of the fleet.
func (w *clientWorker) service(i, k int) string {
	return fmt.Sprint("s", ((w.First+i)/serviceSize+k)%(w.Total/serviceSize))
}

func (w *clientWorker) publish(ctx context.Context, i int) (err error) {
	n := w.First + i
	options := simclient.Options{Addr: w.Addrs[n%len(w.Addrs)], TLS: w.tls, Token: w.Token, Timeout: patience}
	if w.clients[i], err = simclient.Dial(ctx, options); err != nil {
		return err
	}
	return w.clients[i].Publish(ctx, w.service(i, 0), simclient.Instance{IP: fmt.Sprintf("127.%d.%d.%d", 1+n>>16, n>>8&255, n&255), Port: 80})
}

func (w *clientWorker) subscribe(ctx context.Context, i int) error {
	for k := range subscriptions {
		hosts, err := w.clients[i].Subscribe(ctx, w.service(i, 1+k))
		if err != nil {
			return err
		}
		if len(hosts) != serviceSize {
			return fmt.Errorf("%s has %d of %d instances", w.service(i, 1+k), len(hosts), serviceSize)
		}
	}
	return nil
}

func (w *clientWorker) reconnect(ctx context.Context, i int) error {
	w.clients[i].Close()
	if i%oneDiesOf == 0 {
		return nil
	}
	if err := w.publish(ctx, i); err != nil {
		return err
	}
	return w.subscribe(ctx, i)
}

// idle makes the health checks of idle SDKs, evenly spread.
func (w *clientWorker) idle() error {
	for range idleRounds {
		began := time.Now()
		err := w.each(func(ctx context.Context, i int) error {
			time.Sleep(time.Until(began.Add(healthInterval * time.Duration(1+i) / time.Duration(w.Count))))
			return w.clients[i].HealthCheck(ctx)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
