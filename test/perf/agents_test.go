package perf

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

var agentCommands = flag.String("agents", "", "NAME=COMMAND;... of the SDK agents that start applications in BenchmarkStorm; test/perf/storm sets it")

// grpcOffset is what SDKs add to the port that they are given.
const grpcOffset = 1000

// sdkAgent is a process with an SDK or its model. It speaks the agent protocol of test/compat, whose module cannot be imported here.
type sdkAgent struct {
	kind, servers string
	isModel       bool // a model also takes the address to connect from

	mu      sync.Mutex // guards waiting and writing to in
	in      io.Writer
	waiting []chan agentLine // by id, from 1
}

type agentLine struct {
	ID             int
	Error, Content string
}

// startAgent runs an agent until the benchmark ends.
func startAgent(b *testing.B, kind string, command, addrs []string, env ...string) *sdkAgent {
	a := &sdkAgent{kind: kind, servers: strings.Join(shiftPorts(addrs, -grpcOffset), ",")}
	if err := a.run(b, command, env); err != nil {
		b.Fatalf("agent %s: %v", kind, err)
	}
	return a
}

func shiftPorts(addrs []string, by int) (shifted []string) {
	for _, addr := range addrs {
		at := netip.MustParseAddrPort(addr)
		shifted = append(shifted, netip.AddrPortFrom(at.Addr(), uint16(int(at.Port())+by)).String())
	}
	return shifted
}

func (a *sdkAgent) run(b *testing.B, command, env []string) error {
	if len(command) == 0 {
		return errors.New("no command")
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = b.TempDir()
	errs, err := os.Create(filepath.Join(cmd.Dir, "errors"))
	if err != nil {
		return err
	}
	defer errs.Close()
	cmd.Env, cmd.Stderr = append(append(os.Environ(), env...), "HOME="+cmd.Dir), errs
	if a.in, err = cmd.StdinPipe(); err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}
	var reader sync.WaitGroup
	reader.Go(func() { a.receive(json.NewDecoder(out)) })
	b.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait() // both only report that it has ended
		reader.Wait()
	})
	return nil
}

func (a *sdkAgent) receive(lines *json.Decoder) {
	for {
		var line agentLine
		if lines.Decode(&line) != nil {
			return
		}
		if line.ID > 0 { // not an event
			a.mu.Lock()
			a.waiting[line.ID-1] <- line
			a.mu.Unlock()
		}
	}
}

// call has the client of the n-th application do something. It is never repeated.
func (a *sdkAgent) call(n int, do string, request map[string]any) (content string, err error) {
	response := make(chan agentLine, 1)
	a.mu.Lock()
	a.waiting = append(a.waiting, response)
	request["id"], request["do"], request["client"] = len(a.waiting), do, strconv.Itoa(n)
	if at := source(*fleetSize + n); at.IsValid() && a.isModel {
		request["source"] = at
	}
	err = json.NewEncoder(a.in).Encode(request)
	a.mu.Unlock()
	if err != nil {
		return "", err
	}
	select {
	case line := <-response:
		if line.Error != "" {
			return "", fmt.Errorf("%s: %s", do, line.Error)
		}
		return line.Content, nil
	case <-time.After(patience):
		return "", fmt.Errorf("%s: no response", do)
	}
}

func (a *sdkAgent) read(n int) (string, error) {
	if _, err := a.call(n, "config-open", map[string]any{"servers": a.servers}); err != nil {
		return "", err
	}
	return a.call(n, "config-read", map[string]any{"group": startGroup, "dataId": startConfig(n).dataID})
}

// register closes the client afterwards. The real SDKs have one address, and its session would make the nodes
// take the next application for one that returns.
func (a *sdkAgent) register(n int) error {
	if _, err := a.call(n, "open", map[string]any{"servers": a.servers}); err != nil {
		return err
	}
	host := map[string]any{"ip": loopback(*fleetSize + n), "port": firstPort, "weight": 1, "cluster": "DEFAULT", "healthy": true, "ephemeral": true}
	_, err := a.call(n, "register", map[string]any{"group": "DEFAULT_GROUP", "service": startService, "hosts": []any{host}})
	_, _ = a.call(n, "close", map[string]any{}) // the start is over; a session that stays shows in the count of sessions
	return err
}
