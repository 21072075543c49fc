package ai

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// BenchmarkQuery compares, over a gRPC connection, the query of an MCP server of 50 tools with the read of a
// configuration that has the same text, in alternating turns. The queries go round all servers.
func BenchmarkQuery(b *testing.B) {
	w, released := start(b, 1, nil), 0
	const tool = `{"name":"tool%d","description":"Looks up the forecast for a place, day by day.","inputSchema":{"type":"object","required":["city"],` +
		`"properties":{"city":{"type":"string","description":"The name of a city"},"days":{"type":"integer","description":"How many days"}}}}`
	var tools []string
	for i := range 50 {
		tools = append(tools, fmt.Sprintf(tool, i))
	}
	call := func(b *testing.B, c *grpcclient.Client, kind string, body []byte, want string) []byte {
		p, err := c.Try(kind, body)
		if err != nil || !bytes.Contains(p.Body[:min(len(p.Body), 100)], []byte(want)) {
			b.Errorf("%s: %v %+v", kind, err, p)
			return nil
		}
		return p.Body
	}
	const ok = `"resultCode":200`
	var queries [][]byte
	for _, servers := range []int{10, 1000} {
		var all sync.WaitGroup
		for ; released < servers; released++ {
			name := fmt.Sprint("server", released)
			body := release(serverSpec(name, "1", true, ""), `{"tools":[`+strings.Join(tools, ",")+"]}", direct("127.0.0.2"))
			queries = append(queries, []byte(`{"mcpName":"`+name+`"}`))
			if all.Go(func() { call(b, w.Client, releaseServer, []byte(body), ok) }); released%8 == 0 {
				all.Wait()
			}
		}
		all.Wait()
		for _, query := range queries {
			call(b, w.Client, queryServer, query, ok)
		}
		w.store("G", "same-size", string(call(b, w.Client, queryServer, queries[0], ok)))
		loads := []struct {
			name, kind, want string
			bodies           [][]byte
		}{
			{"server", queryServer, ok, queries},
			{"absent", queryServer, "404", [][]byte{[]byte(`{"mcpName":"absent"}`)}},
			{"configuration", "ConfigQueryRequest", ok, [][]byte{[]byte(`{"group":"G","dataId":"same-size"}`)}},
		}
		const turn = 1000
		micros := make([]turns.Series, len(loads))
		for _, k := range turns.Alternate(7, 0, 1, 2) {
			c, began := loads[k], time.Now()
			for i := range turn {
				call(b, w.Client, c.kind, c.bodies[i%len(c.bodies)], c.want)
			}
			micros[k].Add(1e6 * time.Since(began).Seconds() / turn)
		}
		for k, c := range loads {
			fmt.Printf("%d servers, %s: %s µs, %s of a configuration's time\n", servers, c.name, micros[k].Text(0), micros[k].Over(micros[2]).Text(2))
		}
	}
	b.ReportMetric(0, "ns/op")
}
