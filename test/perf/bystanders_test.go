package perf

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	// bystanderEnv holds gRPC addresses, and makes the test binary the bystanders' process.
	bystanderEnv      = "ROLLCALL_PERF_BYSTANDERS"
	bystandersPerNode = 3
	queryPause        = 20 * time.Millisecond
)

// queries is what the bystanders saw since they were last asked.
type queries struct {
	Took   []time.Duration
	Errors []string
}

// startBystanders starts connected clients that query a service. They have a process of their own, so
// that they do not queue behind the goroutines of a fleet. They end with the benchmark.
func startBystanders(b *testing.B, addrs []string) (drain func() queries) {
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), bystanderEnv+"="+strings.Join(addrs, ",")), os.Stderr
	in, err := cmd.StdinPipe()
	var out io.Reader
	if err == nil {
		out, err = cmd.StdoutPipe()
	}
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() }) // both only report that it has ended
	responses := json.NewDecoder(out)
	return func() (seen queries) {
		fmt.Fprintln(in) // a process that has ended shows below
		if err := responses.Decode(&seen); err != nil {
			b.Fatalf("bystanders: %v", err)
		}
		return seen
	}
}

// runBystanders responds to each line of its input with the JSON of queries.
func runBystanders(addrs string) {
	var mu sync.Mutex
	var seen queries
	var group sync.WaitGroup
	done := make(chan struct{})
	note := func(took time.Duration, err error) {
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			seen.Errors = append(seen.Errors, err.Error())
		} else {
			seen.Took = append(seen.Took, took)
		}
	}
	for addr := range strings.SplitSeq(addrs, ",") {
		for range bystandersPerNode {
			group.Go(func() { keepQuerying(done, addr, note) })
		}
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		mu.Lock()
		text, _ := json.Marshal(seen) // plain fields always encode
		seen = queries{}
		mu.Unlock()
		fmt.Printf("%s\n", text)
	}
	close(done)
	group.Wait()
}

func keepQuerying(done <-chan struct{}, addr string, note func(time.Duration, error)) {
	c, err := dialNaming(addr, patience, nil)
	if err != nil {
		note(0, err)
		return
	}
	defer c.Close()
	for sleep(done, queryPause) {
		began := time.Now()
		_, err := publicService("0").query(c)
		note(time.Since(began), err)
	}
}
