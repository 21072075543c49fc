// Command gov1agent is the agent of nacos-sdk-go 1, which speaks HTTP. Package agent has the requests.
// Besides configurations it serves only "open", "register" and "query".
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

var printing sync.Mutex

func printLine(l agent.Line) {
	printing.Lock()
	defer printing.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(l); err != nil {
		log.Fatal(err)
	}
}

func main() {
	all := &clients{}
	printLine(agent.Line{Event: "ready"})
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var r agent.Request
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			log.Fatal(err)
		}
		go respond(all, r) // ends with the process at the latest
	}
}

func respond(all *clients, r agent.Request) {
	began := time.Now()
	l, err := all.do(r)
	if err != nil {
		l.Error = err.Error()
	}
	l.ID = r.ID
	l.Began = began.UnixMicro()
	l.Ended = time.Now().UnixMicro()
	printLine(l)
}
