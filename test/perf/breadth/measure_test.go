package breadth

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
)

// password is the standard input of every command.
const password = "a-password-for-benchmarks"

// cost is that of one run of an operation.
type cost struct {
	node, command time.Duration
	counters
	output int
}

// counters are those of a node's metrics.
type counters struct{ allocated, requests float64 }

// measure runs an operation with its untimed steps. The error says which of them failed.
func (s *site) measure(op *operation) (c cost, err error) {
	s.turn++
	if op.prepare != nil {
		op.prepare(s)
	}
	if err := s.untimed(op.before); err != nil {
		return c, err
	}
	before := s.counters()
	began := s.quietCPU()
	output, command, err := s.run(op.line, op.exit)
	if err != nil {
		return c, err
	}
	c = cost{node: s.quietCPU() - began, command: command, counters: s.counters(), output: len(output)}
	c.allocated = max(0, c.allocated-before.allocated-s.scrape)
	c.requests -= before.requests
	return c, s.untimed(op.after)
}

// untimed runs command lines that are separated by semicolons.
func (s *site) untimed(steps string) error {
	for line := range strings.FieldsFuncSeq(steps, func(r rune) bool { return r == ';' }) {
		if _, _, err := s.run(line, 0); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) must(line string) []byte {
	output, _, err := s.run(line, 0)
	s.check(err)
	return output
}

// run reads a route or executes a command line, and returns the output and the command's CPU time.
func (s *site) run(line string, exit int) (output []byte, cpu time.Duration, err error) {
	ctx, cancel := context.WithTimeout(s.b.Context(), patience)
	defer cancel()
	line = s.expand(line)
	if isRoute(line) {
		output, err = harness.Fetch(ctx, http.DefaultClient, http.MethodGet, "http://"+s.node.HTTP+"/api/v1"+line, "")
		return output, 0, err
	}
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, s.binary, strings.Fields(line)...)
	cmd.Dir = s.dir
	cmd.Env = []string{"ROLLCALL_ADDR=" + s.node.HTTP, "ROLLCALL_TIMEOUT=1m", "ROLLCALL_CONTEXTS_FILE=" + filepath.Join(s.dir, "contexts.json")}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(password), &stdout, &stderr
	err = cmd.Run()
	if code := cmd.ProcessState.ExitCode(); code != exit {
		return nil, 0, fmt.Errorf("%s: exit code %d instead of %d (%v): %.600s", line, code, exit, err, harness.Tail(stdout.String()+stderr.String(), 4))
	}
	return stdout.Bytes(), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

func isRoute(line string) bool { return strings.HasPrefix(line, "/") }

func (s *site) expand(line string) string {
	pairs := []string{"{turn}", strconv.Itoa(s.turn), "{host}", host(1), "{crowded}", crowdedHost}
	for placeholder, id := range s.ids {
		pairs = append(pairs, placeholder, id)
	}
	return strings.NewReplacer(pairs...).Replace(line)
}

// quietCPU is the node's CPU time once it has done the work that follows a response, such as pushes.
func (s *site) quietCPU() time.Duration {
	const window, longest = 10 * time.Millisecond, 10 * time.Second
	var last time.Duration
	for range longest / window {
		used, err := s.node.CPU()
		s.check(err)
		if used-last < window/10 {
			break
		}
		last = used
		time.Sleep(window)
	}
	return last
}

func (s *site) counters() (c counters) {
	text, err := harness.Fetch(s.b.Context(), http.DefaultClient, http.MethodGet, "http://"+s.node.HTTP+"/metrics", "")
	s.check(err)
	for line := range strings.Lines(string(text)) {
		var sum *float64
		switch {
		case strings.HasPrefix(line, "go_memstats_alloc_bytes_total "):
			sum = &c.allocated
		case strings.HasPrefix(line, "rollcall_http_requests_total{") && !strings.Contains(line, `"/metrics"`):
			sum = &c.requests
		default:
			continue
		}
		value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
		s.check(err)
		*sum += value
	}
	return c
}
