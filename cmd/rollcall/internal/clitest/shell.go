// Package clitest runs command lines in the test's process, records them as a transcript and
// compares that with a golden file. Run the tests with -update to rewrite the files. It is
// for tests only.
package clitest

import (
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Shell runs command lines. A line omits the word rollcall; double quotes keep a word with
// spaces together, and $DIR is a temporary directory. Use it from the test's goroutine.
type Shell struct {
	T   *testing.T
	Dir string
	// Stdin is the input of the next command.
	Stdin string
	// WhileAsked runs when the next command first reads that input.
	WhileAsked func()

	commands   func() []*cobra.Command
	masks      []mask
	transcript strings.Builder
	latest     atomic.Pointer[Job]
}

// Result is what a command printed, and its exit code.
type Result struct {
	Code           int
	Stdout, Stderr string
}

// New returns a Shell with an empty environment and no saved contexts. commands must return
// new top-level commands on each call.
func New(t *testing.T, commands func() []*cobra.Command) *Shell {
	s := &Shell{T: t, Dir: t.TempDir(), commands: commands}
	for _, name := range cli.Environment() {
		t.Setenv(name, "")
	}
	_ = os.Unsetenv(cli.EnvNamespace) // an empty one stops changes; Setenv has arranged to restore it
	t.Setenv(contexts.EnvFile, filepath.Join(s.Dir, "config", "contexts.json"))
	t.Setenv(cli.EnvName("timeout"), wait.Patience.String())
	s.Replace(s.Dir, "$DIR")
	return s
}

// Exec runs a line without recording it.
func (s *Shell) Exec(line string) Result { return s.Start(line).Wait() }

// Must is Exec for a line that must succeed. It returns the standard output.
func (s *Shell) Must(line string) string {
	s.T.Helper()
	r := s.Exec(line)
	if r.Code != cli.ExitOK {
		s.T.Fatalf("rollcall %s: %+v", line, r)
	}
	return r.Stdout
}

// Fails is Exec for a line that must exit with code and have text in its standard error.
func (s *Shell) Fails(line string, code int, text string) {
	s.T.Helper()
	if r := s.Exec(line); r.Code != code || !strings.Contains(r.Stderr, text) {
		s.T.Errorf("rollcall %s: %+v, want exit code %d and %q", line, r, code, text)
	}
}

// Run runs each line and records it.
func (s *Shell) Run(lines ...string) {
	for _, line := range lines {
		s.Record(line, s.Exec(line))
	}
}

// Show records each line twice: as a table and with -o json.
func (s *Shell) Show(lines ...string) {
	for _, line := range lines {
		s.Run(line, line+" -o json")
	}
}

// Until repeats a line until ok accepts its result, and returns that without recording it.
func (s *Shell) Until(line string, ok func(Result) bool) (r Result) {
	s.T.Helper()
	wait.Until(s.T, "expected result of rollcall "+line, func() bool {
		r = s.Exec(line)
		return ok(r)
	}, func() string { return fmt.Sprintf("%+v", r) })
	return r
}

// Succeeds is a condition for Until.
func Succeeds(r Result) bool { return r.Code == cli.ExitOK }

// Prints returns a condition for Until: the standard output contains text.
func Prints(text string) func(Result) bool {
	return func(r Result) bool { return strings.Contains(r.Stdout, text) }
}

// Job is a command that runs in the background. The end of the test stops it.
type Job struct {
	shell          *Shell
	stdout, stderr lockedBuffer
	cancel         context.CancelFunc
	done           sync.WaitGroup
	code           int
	// early is what the command had printed when its first changing request passed Through.
	early atomic.Pointer[string]
}

// Start runs a line in the background.
func (s *Shell) Start(line string) *Job {
	words := csv.NewReader(strings.NewReader(strings.ReplaceAll(line, "$DIR", s.Dir)))
	words.Comma = ' '
	args, err := words.Read()
	if err != nil {
		s.T.Fatalf("%s: %v", line, err)
	}
	root := cli.NewRoot(s.commands()...)
	root.SetIn(&keyboard{text: strings.NewReader(s.Stdin), before: s.WhileAsked})
	s.Stdin = ""
	s.WhileAsked = nil
	ctx, cancel := context.WithCancel(s.T.Context())
	j := &Job{shell: s, cancel: cancel}
	s.latest.Store(j)
	j.done.Go(func() { j.code = Execute(ctx, root, args, &j.stdout, &j.stderr) })
	s.T.Cleanup(j.done.Wait)
	return j
}

// Await waits until the command has printed text on either stream.
func (j *Job) Await(text string) {
	j.shell.T.Helper()
	wait.Until(j.shell.T, "output "+text, func() bool { return strings.Contains(j.printed(), text) }, j.printed)
}

func (j *Job) printed() string { return j.stdout.String() + j.stderr.String() }

// Interrupt does what Ctrl-C does and waits for the command.
func (j *Job) Interrupt() Result {
	j.cancel()
	return j.Wait()
}

// Wait waits for the command to end.
func (j *Job) Wait() Result {
	j.done.Wait()
	j.cancel()
	return Result{Code: j.code, Stdout: j.stdout.String(), Stderr: j.stderr.String()}
}

type lockedBuffer struct {
	mu sync.Mutex
	b  strings.Builder
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// keyboard is a standard input that runs a function before it is first read.
type keyboard struct {
	text   *strings.Reader
	before func()
}

func (k *keyboard) Read(p []byte) (int, error) {
	if k.before != nil {
		k.before()
		k.before = nil
	}
	return k.text.Read(p)
}
