package server

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/test/freeport"
)

var update = flag.Bool("update", false, "rewrite the table of docs/metrics.md")

// TestMetrics_AreDocumented compares the table of docs/metrics.md with what a node registers,
// also the metrics that have no value yet.
func TestMetrics_AreDocumented(t *testing.T) {
	const path, tableHead = "../docs/metrics.md", "|---|---|---|\n"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	intro, table, _ := strings.Cut(string(page), tableHead)
	want := metricRows(t, nodeWithEverything(t).metrics)
	if *update {
		if err := os.WriteFile(path, []byte(intro+tableHead+want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if table != want {
		t.Errorf("%s is out of date: go test ./server -run %s -update", path, t.Name())
	}
}

func nodeWithEverything(t *testing.T) *Node {
	o := DefaultOptions()
	o.DataDir, o.HTTPAddr, o.PeerAddr, o.DNS.Addr = t.TempDir(), "127.0.0.1:0", freeport.FreeAddress(t), freeport.FreeAddress(t)
	o.Backup.Dir = t.TempDir()
	o.Logger, o.Fatal = hclog.NewNullLogger(), func(code int) { t.Errorf("exit %d", code) }
	n, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return n
}

// described takes a prometheus.Desc apart, which has no accessors.
var described = regexp.MustCompile(
	`fqName: "(rollcall_\w+)", help: ("(?:[^"\\]|\\.)*").*constLabels: {(\w*).*}, variableLabels: {(.*)}}`)

func metricRows(t *testing.T, metrics *prometheus.Registry) string {
	descs := make(chan *prometheus.Desc)
	go func() { metrics.Describe(descs); close(descs) }()
	var rows []string
	for desc := range descs {
		if m := described.FindStringSubmatch(desc.String()); m != nil {
			help, err := strconv.Unquote(m[2])
			if err != nil || help == "" {
				t.Errorf("%s has no help", m[1])
			}
			labels := strings.ReplaceAll(strings.Trim(m[3]+","+m[4], ","), ",", ", ")
			rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", m[1], labels, help))
		}
	}
	slices.Sort(rows)
	return strings.Join(slices.Compact(rows), "")
}
