package server

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

const metricsIntroduction = `# Metrics

Every node serves these metrics at ` + "`/metrics`" + `, beside the usual ones of Go and of the process.
[deploy/prometheus](../deploy/prometheus/README.md) has alert rules and a dashboard. Where trouble shows in a metric
without raising an alert, its row says what to look for.

| metric | labels | meaning |
|---|---|---|
`

// TestMetrics_AreDocumented compares docs/metrics.md with what a node registers, also the metrics that have no value yet.
func TestMetrics_AreDocumented(t *testing.T) {
	checkPage(t, "../docs/metrics.md", metricsIntroduction+metricRows(t, nodeWithEverything(t).metrics))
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
