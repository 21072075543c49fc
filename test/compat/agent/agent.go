package agent

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	readyWithin   = 2 * time.Minute
	connectWithin = 30 * time.Second
	connectPause  = 100 * time.Millisecond
	retryPause    = time.Second
	maxLine       = 16 << 20
)

// writes are the requests whose success shows that there is a leader.
var writes = []string{"register", "deregister", "batch", "unbatch", "ai-provide", "ai-store-tools"}

// Cluster decides whether a failed call may be repeated; see cluster.Cluster.
type Cluster interface {
	Retry(write bool, attempt func() (failed bool))
}

// Agent is a running program. Its methods may be called at once. Set its fields while no call is under way.
type Agent struct {
	// A failed call is repeated only if Cluster allows it, and at most Retries times. Each repeat is printed.
	// Without either, every call is made once.
	Cluster Cluster
	Retries int
	// AwaitConnection makes the methods that open a naming client wait until it has connected.
	AwaitConnection bool

	kind  string
	cmd   *exec.Cmd
	in    io.WriteCloser
	ended chan struct{} // closed when the process is gone and its output is read

	mu        sync.Mutex // guards what follows and writing to in
	last      int
	waiting   map[int]chan Line
	feeds     map[string]*Feed
	abilities []string
}

// Start runs a command, split at spaces, in a directory that it makes, and waits until
// the program says that it is ready.
func Start(ctx context.Context, kind, command, dir string) (*Agent, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	errs, err := os.Create(dir + ".err")
	if err != nil {
		return nil, err
	}
	defer errs.Close()
	words := strings.Fields(command)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir, cmd.Stderr = dir, errs
	cmd.Env = append(os.Environ(), "HOME="+dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	a := &Agent{kind: kind, cmd: cmd, in: in, ended: make(chan struct{}), waiting: make(map[int]chan Line), feeds: make(map[string]*Feed)}
	ready := make(chan []string, 1)
	go a.read(out, ready) // ends with the process, which Kill waits for
	select {
	case a.abilities = <-ready:
		return a, nil
	case <-a.ended:
		text, _ := os.ReadFile(dir + ".err")
		return nil, fmt.Errorf("%s: ended before it was ready: %s", kind, text)
	case <-ctx.Done():
		err = ctx.Err()
	case <-time.After(readyWithin):
		err = fmt.Errorf("%s: not ready after %s", kind, readyWithin)
	}
	a.Kill()
	return nil, err
}

// read hands lines to who waits for them, until the program ends.
func (a *Agent) read(out io.Reader, ready chan<- []string) {
	defer close(a.ended)
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		var l Line
		if err := json.Unmarshal(lines.Bytes(), &l); err != nil {
			fmt.Printf("      %s: no line of JSON: %s\n", a.kind, lines.Text())
			continue
		}
		switch l.Event {
		case "ready":
			ready <- l.Names
		case "":
			a.mu.Lock()
			c := a.waiting[l.ID]
			delete(a.waiting, l.ID)
			a.mu.Unlock()
			if c != nil {
				c <- l
			}
		default:
			a.feed(l.Event, l.Client, l.Group, cmp.Or(l.Service, l.DataID)).add(l)
		}
	}
	_ = a.cmd.Wait()
}

// Dir is the program's working directory.
func (a *Agent) Dir() string { return a.cmd.Dir }

// Has tells whether the client can do something beyond what all of them can: "batch",
// "unbatch", "persistent", "fuzzy", "swap" or "supervise".
func (a *Agent) Has(ability string) bool { return slices.Contains(a.abilities, ability) }

// call is callOnce, repeated as far as Cluster and Retries allow.
func (a *Agent) call(ctx context.Context, r Request) (l Line, err error) {
	if a.Cluster == nil || a.Retries == 0 {
		return a.callOnce(ctx, r)
	}
	tries := 0
	a.Cluster.Retry(slices.Contains(writes, r.Do), func() bool {
		if tries++; tries > 1 {
			fmt.Printf("--- again  after an election: %.200q\n", err)
			time.Sleep(retryPause)
		}
		l, err = a.callOnce(ctx, r)
		return l.Error != "" && tries <= a.Retries
	})
	return l, err
}

// callOnce sends a request and waits for its answer; an answer that is an error is one.
func (a *Agent) callOnce(ctx context.Context, r Request) (Line, error) {
	answer := make(chan Line, 1)
	if err := a.send(&r, answer); err != nil {
		return Line{}, fmt.Errorf("%s: %s: %w", a.kind, r.Do, err)
	}
	select {
	case l := <-answer:
		if l.Error != "" {
			return l, fmt.Errorf("%s: %s %s: %s", a.kind, r.Do, cmp.Or(r.Service, r.DataID), l.Error)
		}
		return l, nil
	case <-a.ended:
		return Line{}, fmt.Errorf("%s: the program ended during %s", a.kind, r.Do)
	case <-ctx.Done():
		a.mu.Lock()
		delete(a.waiting, r.ID)
		a.mu.Unlock()
		return Line{}, fmt.Errorf("%s: %s %s: no answer: %w", a.kind, r.Do, cmp.Or(r.Service, r.DataID), ctx.Err())
	}
}

func (a *Agent) send(r *Request, answer chan Line) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.last++
	r.ID = a.last
	a.waiting[r.ID] = answer
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	_, err = a.in.Write(append(text, '\n'))
	return err
}

// feed is where the events of a client about a service go; it is made when it is missing.
func (a *Agent) feed(event, client, group, service string) *Feed {
	key := strings.Join([]string{event, client, group, service}, "\x00")
	if event == "fuzzy" {
		key = event + "\x00" + client // one feed for all services of all patterns
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	f := a.feeds[key]
	if f == nil {
		f = newFeed()
		a.feeds[key] = f
	}
	return f
}

// Signal sends a signal to the process, such as SIGSTOP or SIGCONT.
func (a *Agent) Signal(sig syscall.Signal) error { return a.cmd.Process.Signal(sig) }

// Kill ends the process as kill -9 does and waits until it is gone. It may be called
// again.
func (a *Agent) Kill() {
	_ = a.cmd.Process.Kill()
	<-a.ended
}
