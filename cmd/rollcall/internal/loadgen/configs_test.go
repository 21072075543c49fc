package loadgen

import (
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestConfigs_MakesEachLoadAndLeavesNothing(t *testing.T) {
	c := cluster.StartCalm(t, 1, nil)
	node := c.Leader().Node
	c.Until("the feature level", func() bool { return node.State().Configs() != nil })
	o := Options{
		Addrs: []string{node.HTTPAddr()}, GRPCAddrs: []string{node.GRPC().Addr().String()}, Prefix: "bench",
		Conns: 3, Instances: 5, Duration: 100 * time.Millisecond, Turns: 1, Samples: 20, Listeners: 4,
	}
	for _, load := range o.configLoads() {
		samples, err := load.inTurns(t.Context(), o, io.Discard)
		if err != nil || len(samples[0][0]) < max(load.samples, 1) || len(samples[1]) > 0 {
			t.Fatalf("%s: %v, %v", load, samples, err)
		}
		if load.name == "stale reads" && total(samples[0][0]) != 0 {
			t.Errorf("%s: %v on one node", load, samples[0])
		}
		if left := node.State().Configs().Len(); left > 0 {
			t.Errorf("%s left %d configurations", load, left)
		}
	}
}

func TestConfigs_CountsTheStaleReadsOfEachSide(t *testing.T) {
	frozen := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := "true"
		if r.Method == http.MethodGet {
			body = contentOf(0)
		}
		_, _ = io.WriteString(w, body)
	}))
	defer frozen.Close()
	addrs := []string{strings.TrimPrefix(frozen.URL, "http://")}
	load := configLoad{configsByHTTP, "stale reads", (*configRun).staleReads, 10, []statistic{{"", total, true}}}
	samples, err := load.inTurns(t.Context(), Options{Addrs: addrs, Peer: Peer{Addrs: addrs}, Conns: 1, Turns: 3}, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if f := load.figures[0].figure("", samples); f.Value != 10 || *f.Peer != 10 || f.ValueRange != nil || f.SamplesPerTurn != 3 {
		t.Errorf("%+v from %v", f, samples)
	}
}

func TestFigure_OfAllTurnsHasTheRatioOfItsValues(t *testing.T) {
	f := statistic{"of 3", total, true}.figure("", [2][][]float64{{{0}, {0}, {30}}, {{10}, {10}, {10}}})
	if f.Value != 30 || *f.Peer != 30 || *f.Ratio != 1 || f.RatioRange != nil {
		t.Errorf("%+v with the ratio %v", f, *f.Ratio)
	}
}

func TestFigure_IsTheMedianOfItsTurns(t *testing.T) {
	ours, s := [][]float64{{1, 2, 9}, {6, 6, 6}, {3, 4, 5}}, statistic{"ms", median, false}
	alone := Figure{Unit: "ms", Value: 4, ValueRange: &Range{2, 6}, Turns: 3, SamplesPerTurn: 3}
	idle, beside := alone, alone
	idle.Peer, idle.PeerRange = new(0.0), &Range{}
	beside.Peer, beside.PeerRange, beside.Ratio, beside.RatioRange = new(2.0), &Range{1, 8}, new(2.0), &Range{0.25, 6}
	for _, c := range []struct {
		theirs [][]float64
		want   Figure
	}{{nil, alone}, {[][]float64{{0}, {0}, {0}}, idle}, {[][]float64{{8}, {1}, {2}}, beside}} {
		if got := s.figure("", [2][][]float64{ours, c.theirs}); !reflect.DeepEqual(got, c.want) {
			t.Errorf("beside %v: %+v", c.theirs, got)
		}
	}
}

func TestConfigs_RoutesCoverEveryPairOfNodes(t *testing.T) {
	r := configRun{run: &run{opts: Options{Addrs: make([]string, 3)}}}
	seen := map[[2]int]bool{}
	for i := range 6 {
		if writer, reader := r.route(i); writer != reader {
			seen[[2]int{writer, reader}] = true
		}
	}
	if len(seen) != 6 {
		t.Errorf("pairs: %v", seen)
	}
}
