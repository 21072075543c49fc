// Command gov2 lets the runner use nacos-sdk-go v2: it reads a request a line, in JSON,
// from its input, and writes a line for each answer and for each callback to its output.
// The README of test/compat has the requests. It is a module of its own because the SDK
// and rollcall register messages of the same names. go-2.3.6.mod builds it with the newest SDK.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
)

// maxLine bounds a request.
const maxLine = 1 << 20

// host is an instance in requests, answers and events.
type host struct {
	IP        string            `json:"ip"`
	Port      uint64            `json:"port"`
	Weight    float64           `json:"weight"`
	Cluster   string            `json:"cluster"`
	Healthy   bool              `json:"healthy"`
	Ephemeral bool              `json:"ephemeral"`
	Metadata  map[string]string `json:"metadata,omitempty"`
}

// request is what the runner wants done.
type request struct {
	ID        int    `json:"id"`
	Do        string `json:"do"`
	Client    string `json:"client"`
	Servers   string `json:"servers"`
	Namespace string `json:"namespace"`
	TLS       bool   `json:"tls"`
	Service   string `json:"service"`
	Group     string `json:"group"`
	Hosts     []host `json:"hosts"`
	Page      int    `json:"page"`
	Size      int    `json:"size"`
	DataID    string `json:"dataId"`
	Content   string `json:"content"`
	MD5       string `json:"md5"`
	User      string `json:"user"`
	Password  string `json:"password"`
}

// line is an answer, which repeats the id of its request, or an event. Began and Ended
// are microseconds of the wall clock around the call, or of the callback.
type line struct {
	ID      int      `json:"id,omitempty"`
	Event   string   `json:"event,omitempty"`
	Error   string   `json:"error,omitempty"`
	Client  string   `json:"client,omitempty"`
	Group   string   `json:"group,omitempty"`
	Service string   `json:"service,omitempty"`
	DataID  string   `json:"dataId,omitempty"`
	Content string   `json:"content,omitempty"`
	Hosts   []host   `json:"hosts,omitempty"`
	Names   []string `json:"names,omitempty"`
	Count   int64    `json:"count,omitempty"`
	Began   int64    `json:"began"`
	Ended   int64    `json:"ended"`
}

// printer writes whole lines; it may be used at once.
type printer struct {
	mu  sync.Mutex
	enc *json.Encoder
}

func (p *printer) print(l line) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.enc.Encode(l); err != nil {
		fmt.Fprintln(os.Stderr, "gov2:", err)
		os.Exit(1)
	}
}

func main() {
	out := &printer{enc: json.NewEncoder(os.Stdout)}
	a := &agent{out: out, clients: make(map[string]*client)}
	c := &configs{out: out, clients: make(map[string]config_client.IConfigClient)}
	out.print(line{Event: "ready", Names: []string{"batch", "http-persistent", "swap"}})
	var running sync.WaitGroup
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		var r request
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			fmt.Fprintln(os.Stderr, "gov2: a request:", err)
			os.Exit(1)
		}
		do := a.do
		if strings.HasPrefix(r.Do, "config-") {
			do = c.do
		}
		running.Go(func() {
			began := time.Now().UnixMicro()
			l, err := do(r)
			if err != nil {
				l.Error = err.Error()
			}
			l.ID, l.Began, l.Ended = r.ID, began, time.Now().UnixMicro()
			out.print(l)
		})
	}
	running.Wait()
}
