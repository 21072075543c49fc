package perf

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	// starting is how many applications start during a storm. Every realEvery-th uses a real SDK.
	starting, realEvery = 200, 16
	// startsFor times the fleet's size is the time over which they start.
	startsFor = time.Millisecond
	// configuredTarget is the share of them that must get their configuration.
	configuredTarget = 0.99
	startGroup       = "STARTS"
	startService     = "started"
)

// startConfig is the configuration of the n-th application. No SDK can have a snapshot of it.
func startConfig(n int) configRef { return configRef{startGroup, fmt.Sprint("start-", n)} }

// startOutcome is how one start went.
type startOutcome struct {
	by                     string
	began                  time.Time
	took                   time.Duration
	configured, registered bool
	err                    error
}

// startOne reads an application's configuration, then registers its instance on another connection.
func startOne(s *sdkAgent, n int) startOutcome {
	began := time.Now()
	content, readErr := s.read(n)
	err := s.register(n)
	return startOutcome{s.kind, began, time.Since(began), content == noise(n, contentSize), err == nil, cmp.Or(readErr, err)}
}

// starts are the applications that start during a storm.
type starts struct {
	b            *testing.B
	models, real []*sdkAgent
	running      sync.WaitGroup
	outcomes     [starting]startOutcome
}

// prepareStarts publishes the configurations and runs the agents. Each real SDK starts one application, so that
// it has loaded its code, which would otherwise take the CPU from the nodes.
func prepareStarts(b *testing.B, addrs []string) *starts {
	s := &starts{b: b}
	for _, sdk := range modelSDKs {
		a := startAgent(b, sdk.Name+" model", []string{os.Args[0]}, addrs, modelEnv+"="+sdk.Name)
		a.isModel, s.models = true, append(s.models, a)
	}
	for entry := range strings.FieldsFuncSeq(*agentCommands, func(r rune) bool { return r == ';' }) {
		kind, command, _ := strings.Cut(entry, "=")
		s.real = append(s.real, startAgent(b, kind, strings.Fields(command), addrs))
	}
	c, err := dialConfig(addrs[0], patience)
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	for n := range starting + len(s.real) {
		if err := startConfig(n).publish(c, n); err != nil {
			b.Fatal(err)
		}
	}
	for i, a := range s.real {
		if o := startOne(a, starting+i); !o.configured || !o.registered {
			b.Fatalf("%s does not start on an idle cluster: %+v", a.kind, o)
		}
	}
	return s
}

// begin schedules the starts, evenly from now on.
func (s *starts) begin() {
	for n := range starting {
		by := s.models[n%len(s.models)]
		if len(s.real) > 0 && n%realEvery == realEvery/2 {
			by = s.real[n/realEvery%len(s.real)]
		}
		s.running.Go(func() {
			time.Sleep(time.Duration(*fleetSize*n) * startsFor / starting)
			s.outcomes[n] = startOne(by, n)
		})
	}
}

// finish waits for the starts and judges them. The storm was over at end.
func (s *starts) finish(end time.Time) {
	s.running.Wait()
	groups, during := map[string][]startOutcome{}, 0
	for _, o := range s.outcomes {
		if groups[o.by] = append(groups[o.by], o); o.began.Before(end) {
			during++
		}
	}
	figure("starts before all were back", "%d of %d", during, starting)
	configured := reportStarts("all starts", s.outcomes[:])
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		reportStarts("  "+name, groups[name])
	}
	if configured < configuredTarget*starting {
		s.b.Errorf("%d of %d applications started without their configuration", starting-configured, starting)
	}
}

func reportStarts(name string, all []startOutcome) (configured int) {
	var took []time.Duration
	var registered int
	var err error
	for _, o := range all {
		if o.configured {
			configured++
		}
		if o.registered {
			registered++
		}
		took, err = append(took, o.took), cmp.Or(err, o.err)
	}
	if figure(name, "%3d configured, %3d registered; %s", configured, registered, spread(took)); err != nil {
		figure("    first error", "%.120s", err)
	}
	return configured
}
