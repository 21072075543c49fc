package configs

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// The steps of the guide's pipeline.
const (
	firstStep  = "configs set orders.yaml -f $DIR/next --gray-share 1 --wait"
	secondStep = "configs set orders.yaml -f $DIR/next --gray-share 25% --wait"
	lastStep   = "configs promote orders.yaml beta --wait"
)

// replicas are ten applications that listen to orders.yaml, each at an address of its own.
type replicas struct {
	shell
	sdk     sdkmodel.SDK
	running map[string]sdkmodel.Configuration
	// clockAhead is the error of the node's clock.
	clockAhead *atomic.Int64

	mu   sync.Mutex
	held map[string]string // also of those that have been killed
}

func withReplicas(t *testing.T, sdk sdkmodel.SDK, play func(*replicas)) {
	memnet.Test(t, func(t *testing.T) {
		var clockAhead atomic.Int64
		c := cluster.Start(t, 1, func(o *server.Options) {
			o.WallClock = func() time.Time { return time.Now().Add(time.Duration(clockAhead.Load())) }
			o.HTTPAddr = "127.0.0.1:8848"
			o.GRPCAddr = "127.0.0.1:9848"
			o.AuthOff = true // the replicas have no accounts
		})
		plain := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
		t.Setenv(cli.EnvName("addr"), c.Members()[0].HTTP)
		r := &replicas{shell: shell{plain, c.Members(), "public"}, sdk: sdk, running: map[string]sdkmodel.Configuration{}, held: map[string]string{}}
		r.clockAhead = &clockAhead
		time.Sleep(time.Second)
		r.set("orders.yaml", "v: 1")
		r.write("next", "v: 2")
		for i := range 10 {
			r.start(fmt.Sprint("10.0.0.", i+1))
		}
		time.Sleep(10 * time.Second)
		play(r)
	})
}

func (r *replicas) options(ip string) sdkmodel.Options {
	node := "127.0.0.1:9848"
	if r.sdk.HTTP() {
		node = "127.0.0.1:8848"
	}
	return sdkmodel.Options{SDK: r.sdk, Nodes: []string{node}, Source: netip.MustParseAddr(ip)}
}

// start reads and then listens, as an application does.
func (r *replicas) start(ip string) {
	client := sdkmodel.StartConfiguration(r.options(ip))
	r.T.Cleanup(client.Close)
	r.running[ip] = client
	if _, err := client.Read(group, "orders.yaml"); err != nil {
		r.T.Fatal(err)
	}
	client.Listen(group, "orders.yaml", func(text string) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.held[ip] = text
	})
}

// holders checks how many replicas got a text, and returns their addresses.
func (r *replicas) holders(text string, want int) (ips []string) {
	r.T.Helper()
	time.Sleep(10 * time.Second)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ip := range slices.Sorted(maps.Keys(r.held)) {
		if r.held[ip] == text {
			ips = append(ips, ip)
		}
	}
	if len(ips) != want {
		r.T.Fatalf("%q is held by %v, want %d", text, ips, want)
	}
	return ips
}

func (r *replicas) firstCanary() string {
	r.T.Helper()
	r.Must(firstStep)
	return r.holders("v: 2", 1)[0]
}

// stops checks that no step of the pipeline goes on.
func (r *replicas) stops(cause string) {
	r.T.Helper()
	for _, line := range []string{firstStep + " --strict", secondStep, lastStep, lastStep + " --yes", lastStep + " --dry-run"} {
		r.prints(line, cli.ExitDiffers, cause, "nothing was changed")
	}
	r.Exec(firstStep)
	r.holders("v: 2", 1)
}

func TestShare_ReachesOneThreeAndTen(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1, sdkmodel.Go, sdkmodel.Python} {
		withReplicas(t, sdk, func(r *replicas) {
			canary := r.firstCanary()
			time.Sleep(2 * time.Minute)
			r.prints(firstStep, 0, "(no change)", canary)
			r.prints(secondStep, 0, "reaches 3 of 10 listeners")
			if wider := r.holders("v: 2", 3); !slices.Contains(wider, canary) {
				r.T.Errorf("%v lacks the first canary %s", wider, canary)
			}
			r.prints(lastStep, 0, "cached by 3 listeners")
			r.holders("v: 2", 10)
			r.prints(lastStep, cli.ExitNotFound, "beta was promoted")
		})
	}
}

func TestShare_AKilledCanaryStopsThePipeline(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1} {
		withReplicas(t, sdk, func(r *replicas) {
			canary := r.firstCanary()
			r.running[canary].Close()
			time.Sleep(time.Second)
			r.stops(canary + " does not listen any more")
			r.start("10.0.0.11")
			time.Sleep(2 * time.Minute)
			r.stops(canary + " does not listen any more")

			r.write("next", "v: 3")
			r.Must(firstStep)
			r.holders("v: 3", 1)
			r.Must(secondStep)
			r.running[r.holders("v: 3", 3)[0]].Close()
			time.Sleep(time.Second)
			r.prints("configs set orders.yaml -f $DIR/next --gray-share 2", cli.ExitDiffers, "no wider")
			r.prints("configs set orders.yaml -f $DIR/next --gray-share 4", cli.ExitDiffers, "--allow lost-canary")
			r.prints("configs set orders.yaml -f $DIR/next --gray-share 4 --allow lost-canary", 0, "Warning: the gray content beta has lost canaries")
			r.holders("v: 3", 5)
		})
	}
}

func TestShare_ACrashLoopStopsThePipeline(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1} {
		withReplicas(t, sdk, func(r *replicas) {
			canary := r.firstCanary()
			for range 3 {
				r.running[canary].Close()
				time.Sleep(10 * time.Second)
				r.start(canary)
				time.Sleep(10 * time.Second)
			}
			r.stops(canary + " has restarted")
			r.write("next", "v: 3")
			r.Must(firstStep)
			r.Must(secondStep)
			r.holders("v: 3", 3)
		})
	}
}

func TestShare_ALogTimeInTheFutureHidesNoRestart(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1} {
		withReplicas(t, sdk, func(r *replicas) {
			r.clockAhead.Store(int64(8 * time.Hour))
			time.Sleep(5 * time.Second)
			r.set("other.yaml", "dated: ahead")
			r.clockAhead.Store(0)
			time.Sleep(5 * time.Second)
			canary := r.firstCanary()
			r.running[canary].Close()
			time.Sleep(10 * time.Second)
			r.start(canary)
			time.Sleep(10 * time.Second)
			r.prints(lastStep, cli.ExitDiffers, canary+" may have restarted", "nothing was changed")
			r.Must(lastStep + " --allow lost-canary")
		})
	}
}

func TestShare_AReconnectIsNoRestart(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		r.firstCanary()
		r.nodes[0].Stop()
		r.nodes[0].Start()
		time.Sleep(time.Minute)
		r.Must(secondStep)
		r.holders("v: 2", 3)
	})
}

func TestShare_ACanaryWithoutItsInstanceStopsThePipeline(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		providers := map[string]sdkmodel.Discovery{}
		register := func(ip, service string, port int) {
			if err := providers[ip+service].Register(service, sdkmodel.Instance{IP: ip, Port: port}); err != nil {
				r.T.Fatal(err)
			}
		}
		for ip := range r.running {
			for i, service := range []string{"orders", "neighbour"} {
				providers[ip+service] = sdkmodel.StartDiscovery(r.options(ip))
				r.T.Cleanup(providers[ip+service].Close)
				register(ip, service, 8080+i)
			}
		}
		canary := r.firstCanary()
		providers[canary+"neighbour"].Close()
		time.Sleep(time.Minute)
		for range 2 { // as an application that renews its metadata
			if err := providers[canary+"orders"].Deregister("orders", sdkmodel.Instance{IP: canary, Port: 8080}); err != nil {
				r.T.Fatal(err)
			}
			register(canary, "orders", 8080)
			time.Sleep(time.Minute)
		}
		r.Must(secondStep + " --dry-run")

		if err := providers[canary+"orders"].Deregister("orders", sdkmodel.Instance{IP: canary, Port: 8080}); err != nil {
			r.T.Fatal(err)
		}
		r.stops(canary + " has lost its instance of orders")

		r.write("next", "v: 3")
		r.Must(firstStep)
		r.prints(secondStep, cli.ExitDiffers, "has lost its instance")
		register(canary, "orders", 8080)
		r.Must(secondStep)
		r.holders("v: 3", 3)
	})
}

func TestShare_AnEndedGrayReleaseStopsThePipeline(t *testing.T) {
	for _, ending := range []string{"configs delete orders.yaml --gray beta --yes", "configs set orders.yaml -f $DIR/other --gray-share 1"} {
		withReplicas(t, sdkmodel.Java, func(r *replicas) {
			r.write("other", "v: 9")
			r.firstCanary()
			r.Must(ending)
			r.prints(secondStep, cli.ExitDiffers, "begin with 1,")
			r.prints("configs approve --yes "+r.draft("configs set orders.yaml -f $DIR/next --gray-share 25% --allow untried"), cli.ExitDiffers, "begin with 1,")
			r.holders("v: 2", 0)

			r.firstCanary()
			r.Must(secondStep)
			r.Must(lastStep)
			r.Must("configs rollback orders.yaml")
			r.Must(secondStep)
			r.holders("v: 2", 3)
		})
	}
}

func TestShare_AChangedTextBeginsWithTheFirstStep(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		r.firstCanary()
		r.Must(secondStep)
		r.write("next", "v: 3")
		r.prints(secondStep, cli.ExitDiffers, "another text than the canaries have tried")
		r.holders("v: 3", 0)
		r.prints("configs set orders.yaml -f $DIR/next --gray-share 2 --allow untried", 0, "Warning: this is another text")
		r.holders("v: 3", 2)
	})
}

func TestShare_ALaterChangeStopsThePipeline(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		r.firstCanary()
		r.set("orders.yaml", "v: 9")
		r.prints(secondStep, cli.ExitDiffers, "the clients that join beta lose")
		r.holders("v: 9", 9)
		r.Must(secondStep + " --allow later-change")
		r.Must(firstStep)
		r.holders("v: 2", 1)
	})
}

func TestPromote_TheLastStepPromotesNoOtherGrayContent(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		r.set("orders.yaml --gray-tag blue", "v: 9")
		r.prints(lastStep, cli.ExitNotFound, "beta")
		r.holders("v: 9", 0)
		r.firstCanary()
		r.Must("configs delete orders.yaml --gray beta --yes")
		r.prints(lastStep, cli.ExitNotFound, "beta was ended")
	})
}

func TestShare_ACanaryThatDiesDuringAQuestionStopsTheStep(t *testing.T) {
	for _, drafted := range []bool{false, true} {
		withReplicas(t, sdkmodel.Java, func(r *replicas) {
			canary := r.firstCanary()
			r.write("all/orders.yaml", "v: 2")
			line := "configs apply $DIR/all"
			if drafted {
				line = "configs approve " + r.draft("configs promote orders.yaml")
			}
			r.Stdin = "y\n"
			r.WhileAsked = func() {
				r.running[canary].Close()
				time.Sleep(time.Second)
			}
			r.prints(line, cli.ExitDiffers, "--allow lost-canary", canary+" does not listen any more")
			r.holders("v: 2", 1)
		})
	}
}

func TestPromote_StopsAtATextThatNobodyHas(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		r.set("orders.yaml --gray-tag blue", "v: 2")
		r.prints("configs promote orders.yaml", cli.ExitDiffers, "cached by 0 listeners", "no listener has the gray content tag_blue")
		r.holders("v: 2", 0)
		r.prints("configs promote orders.yaml --allow lost-canary", 0, "Warning: no listener has")
		r.holders("v: 2", 10)
	})
}

func TestShare_RefusesWhatIsNoTrial(t *testing.T) {
	withReplicas(t, sdkmodel.Java, func(r *replicas) {
		const set = "configs set orders.yaml -f $DIR/next --gray-share="
		for _, share := range []string{"", "0", "0%", "-1", "101%", "0.25", "half", "1 --gray-tag blue"} {
			r.Fails(set+share, cli.ExitUsage, "--gray-share")
		}
		for _, share := range []string{"10", "25", "95%"} {
			r.Fails(set+share, cli.ExitDiffers, "would reach every listener")
		}
		r.Fails("configs set order.yaml -f $DIR/next --gray-share 1", cli.ExitDiffers, "no client listens")
		r.holders("v: 2", 0)
		r.Must(set + "100%")
		r.holders("v: 2", 10)
	})
}
