package perf

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var fleetSize = flag.Int("clients", 20_000, "the larger fleet in BenchmarkClients, a multiple of 2000; the fleet in BenchmarkStorm")

const (
	perWorker = 5000
	// connecting is how many clients of a fleet connect at a time.
	connecting = 64
	// linear is how much more a client of the larger fleet may cost, which leaves room for noise.
	linear        = 1.5
	cpuTime       = "process_cpu_seconds_total"
	instanceCount = "rollcall_fsm_instances"
)

// clientCost is what one client costs the three nodes together.
type clientCost struct {
	liveKiB, residentKiB float64
	replicatedKiB        float64 // the part of liveKiB that needs no connection
	idleMicros           float64 // of CPU each second
	reconnectMicros      float64 // by the clock
	reconnectCPUMicros   float64
}

// BenchmarkClients measures fleets of gRPC clients that each publish one instance and subscribe to ten
// services: a small one, the same with accounts and TLS, and one ten times as large. Then all nodes restart, and
// a tenth of the clients never return. It fails on a failed call, on a short list, on dead instances that stay for two minutes,
// and on a cost that grows faster than the fleet.
func BenchmarkClients(b *testing.B) {
	if *fleetSize < 2000 || *fleetSize%2000 != 0 {
		b.Fatalf("-clients %d: must be a multiple of 2000", *fleetSize)
	}
	path := binary(b)
	fmt.Println("for each client      live KiB  resident KiB  idle µs/s  replicated  reconnect CPU µs   all reconnected   dead gone after")
	small := measureFleet(b, path, *fleetSize/10, false)
	measureFleet(b, path, *fleetSize/10, true)
	large := measureFleet(b, path, *fleetSize, false)
	for name, ratio := range map[string]float64{
		"memory": large.liveKiB / small.liveKiB, "idle CPU": large.idleMicros / small.idleMicros,
		"time to reconnect": large.reconnectMicros / small.reconnectMicros,
	} {
		if fmt.Printf("%s: %.1f times as much for 10 times the clients, from one run of each\n", name, 10*ratio); ratio > linear {
			b.Errorf("%s grows faster than the fleet", name)
		}
	}
}

// clientFleet is a cluster and the workers that hold its clients.
type clientFleet struct {
	*nodes.Cluster
	b        *testing.B
	profiler map[*nodes.Node]string
	token    string // empty without accounts
	inputs   []io.Writer
	outputs  []*bufio.Scanner
}

// newClientFleet gives each node, which does not run yet, a gRPC address and a debug address.
func newClientFleet(b *testing.B, binary string, c *nodes.Cluster) *clientFleet {
	f := &clientFleet{Cluster: c, b: b, profiler: map[*nodes.Node]string{}}
	for _, n := range f.Nodes() {
		n.GRPC, f.profiler[n] = f.FreeAddress(), f.FreeAddress()
		n.Command = []string{binary, "--grpc-addr", n.GRPC, "--debug-addr", f.profiler[n]}
	}
	return f
}

func grpcAddrs(of []*nodes.Node) (addrs []string) {
	for _, n := range of {
		addrs = append(addrs, n.GRPC)
	}
	return addrs
}

func measureFleet(b *testing.B, binary string, size int, secure bool) (cost clientCost) {
	f := newClientFleet(b, binary, nodes.New(b, binary, 3))
	plan, kind := clientWorker{Total: size, Addrs: grpcAddrs(f.Nodes())}, "plain"
	if secure {
		plan.CAFile, kind = f.secure(), "auth, TLS"
	}
	f.start()
	if secure {
		f.token = f.login()
		plan.Token = f.token
	}
	emptyLive, emptyResident := f.memory()
	emptyCPU := f.cpuRate(func() { time.Sleep(2 * time.Second) })
	defer f.startWorkers(plan)()
	defer f.kill()

	f.step(stepPublish)
	f.step(stepSubscribe)
	live, resident := f.memory() // its collection also keeps the garbage of the set-up out of the idle time
	each := 1 / float64(size)
	cost.liveKiB, cost.residentKiB = (live-emptyLive)*each/1024, (resident-emptyResident)*each/1024
	cost.idleMicros = (f.cpuRate(func() { f.step(stepIdle) }) - emptyCPU) * each * 1e6

	fmt.Printf("%6d %-12s %9.1f %13.1f %10.1f", size, kind, cost.liveKiB, cost.residentKiB, cost.idleMicros)

	f.kill()
	f.start()
	replicated, _ := f.memory()
	cost.replicatedKiB = (replicated - emptyLive) * each / 1024
	began := time.Now()
	rate := f.cpuRate(func() { f.step(stepReconnect) })
	took := time.Since(began).Seconds()
	living := float64(size - size/oneDiesOf)
	cost.reconnectMicros, cost.reconnectCPUMicros = took/living*1e6, rate*took/living*1e6
	fmt.Printf(" %11.1f %17.0f %15.1f s", cost.replicatedKiB, cost.reconnectCPUMicros, took)
	fmt.Printf(" %15.1f s\n", f.awaitInstances(living).Seconds())
	return cost
}

// awaitInstances waits until each node has that many instances, and fails if it has fewer.
func (f *clientFleet) awaitInstances(want float64) time.Duration {
	began := time.Now()
	for {
		listed := f.sum(instanceCount) / float64(len(f.Nodes()))
		if listed == want {
			return time.Since(began)
		}
		if listed < want || time.Since(began) > 2*time.Minute {
			f.b.Fatalf("%.0f instances %s after the last return, want %.0f", listed, time.Since(began), want)
		}
		time.Sleep(time.Second)
	}
}

func (f *clientFleet) start() {
	for _, n := range f.Nodes() {
		n.Start()
	}
	for _, n := range f.Nodes() {
		f.Within(patience, n.ID+" ready", n.Ready)
	}
}

func (f *clientFleet) kill() {
	for _, n := range f.Nodes() {
		n.Kill()
	}
}

// secure turns accounts and TLS on, and returns the file of the CA.
func (f *clientFleet) secure() string {
	dir := pki.Dir(f.b.TempDir())
	if err := dir.Init([]string{"node"}, []string{"127.0.0.1"}, 24*time.Hour); err != nil {
		f.b.Fatal(err)
	}
	f.AddArgs("--auth", "--grpc-tls-cert-file", dir.Cert("node"), "--grpc-tls-key-file", dir.Key("node"))
	return dir.CA()
}

// login returns a token of the first account, whose password one of the nodes prints.
func (f *clientFleet) login() string {
	var session struct{ AccessToken string }
	printed := regexp.MustCompile(`only this once: (\S+)`)
	f.Until("a login", func() bool {
		for _, n := range f.Nodes() {
			if found := printed.FindStringSubmatch(n.Log()); found != nil {
				a, err := n.Send(f.b.Context(), http.MethodPost, "/nacos/v1/auth/login", url.Values{"username": {"admin"}, "password": {found[1]}})
				return err == nil && a.Status == http.StatusOK && json.Unmarshal([]byte(a.Body), &session) == nil
			}
		}
		return false
	})
	return session.AccessToken
}

// startWorkers returns what ends them.
func (f *clientFleet) startWorkers(plan clientWorker) (stop func()) {
	var all []*exec.Cmd
	plan.AtOnce = max(1, connecting/((plan.Total+perWorker-1)/perWorker))
	for ; plan.First < plan.Total; plan.First += perWorker {
		plan.Count = min(perWorker, plan.Total-plan.First)
		text, _ := json.Marshal(plan) // plain fields always encode
		cmd := exec.CommandContext(f.b.Context(), os.Args[0])
		cmd.Env, cmd.Stderr = append(os.Environ(), workerEnv+"="+string(text)), os.Stderr
		in, err := cmd.StdinPipe()
		if err != nil {
			f.b.Fatal(err)
		}
		out, err := cmd.StdoutPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			f.b.Fatal(err)
		}
		all, f.inputs, f.outputs = append(all, cmd), append(f.inputs, in), append(f.outputs, bufio.NewScanner(out))
	}
	return func() {
		for _, cmd := range all {
			_, _ = cmd.Process.Kill(), cmd.Wait() // both only report that it has ended
		}
	}
}

// step has all workers take a step, and waits for them.
func (f *clientFleet) step(name string) {
	for _, in := range f.inputs {
		fmt.Fprintln(in, name) // a worker that has ended shows below
	}
	for _, out := range f.outputs {
		if !out.Scan() || out.Text() != stepDone {
			f.b.Fatalf("%s: %s", name, out.Text())
		}
	}
}

// sum adds a metric up over the nodes.
func (f *clientFleet) sum(series string) (sum float64) {
	line := regexp.MustCompile(`(?m)^` + series + ` (\S+)`)
	for _, n := range f.Nodes() {
		a, err := n.SendRaw(f.b.Context(), http.MethodGet, "http://"+n.HTTP+"/metrics?accessToken="+f.token, "")
		found := line.FindStringSubmatch(a.Body)
		if err != nil || found == nil {
			f.b.Fatalf("%s shows no %s: %d %v", n.ID, series, a.Status, err)
		}
		value, err := strconv.ParseFloat(found[1], 64)
		if err != nil {
			f.b.Fatal(err)
		}
		sum += value
	}
	return sum
}

// memory returns the bytes of all nodes after a collection: heap and stacks, and resident.
func (f *clientFleet) memory() (live, resident float64) {
	for _, n := range f.Nodes() {
		collect(f.b, f.profiler[n])
	}
	live = f.sum("go_memstats_heap_alloc_bytes") + f.sum("go_memstats_stack_inuse_bytes")
	return live, f.sum("process_resident_memory_bytes")
}

// cpuRate returns the cores that all nodes use while work runs.
func (f *clientFleet) cpuRate(work func()) float64 {
	before, began := f.cpuSeconds(f.Nodes()), time.Now()
	work()
	return (f.cpuSeconds(f.Nodes()) - before) / time.Since(began).Seconds()
}

// collect has the node with that debug address collect its garbage.
func collect(b *testing.B, profiler string) {
	resp, err := http.Get("http://" + profiler + "/debug/pprof/heap?gc=1")
	if err != nil {
		b.Fatal(err)
	}
	resp.Body.Close()
}
