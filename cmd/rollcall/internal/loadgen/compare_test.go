package loadgen

import (
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestCompare_MakesEachLoadAndLeavesNothing(t *testing.T) {
	t.Parallel()
	c := cluster.StartCalm(t, 1, nil)
	node := c.Leader().Node
	o := Options{
		Addrs: []string{node.HTTPAddr()}, GRPCAddrs: []string{node.GRPC().Addr().String()},
		Conns: 3, Instances: 20, Duration: 300 * time.Millisecond,
	}
	for _, load := range portableLoads {
		o.Prefix = strings.ReplaceAll(load.name, " ", "-")
		if rate, err := rateOf(t.Context(), o, load.make, io.Discard); err != nil || rate <= 0 {
			t.Errorf("%s: %v a second, %v", load.name, rate, err)
		}
		c.Until("no instance", func() bool { _, instances := node.State().Counts(); return instances == 0 })
	}
}

func TestCompare_NamesWhatIsWrongWithItsOptions(t *testing.T) {
	for want, peer := range map[string]Peer{"--peer:": {}, `the peer's --addr "nacos"`: {Addrs: []string{"nacos"}}} {
		o := Options{Op: OpCompare, Addrs: []string{"127.0.0.1:1"}, Peer: peer, Conns: 1, Instances: 1, Duration: time.Second, Interval: time.Second}
		if _, err := Compare(t.Context(), o, io.Discard); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--turns 0") {
			t.Errorf("%v, want %s and --turns", err, want)
		}
	}
}

func TestComparison_AlternatesAndDividesTurnByTurn(t *testing.T) {
	o := Options{Addrs: []string{"ours"}, Peer: Peer{Addrs: []string{"theirs"}}, Turns: 3, Prefix: "t"}
	rates := []float64{3, 20, 1, 40, 2, 10}
	var turns []string
	got, err := alternate(o, 1, "load", io.Discard, func(o Options) (float64, error) {
		turns = append(turns, o.Addrs[0]+" "+o.Prefix)
		return rates[len(turns)-1], nil
	}, func(rate float64) float64 { return rate })
	want := []string{"ours t-6", "theirs t-7", "ours t-8", "theirs t-9", "ours t-10", "theirs t-11"}
	if err != nil || !slices.Equal(turns, want) {
		t.Fatalf("%v from %v, %v", got, turns, err)
	}
	c := comparison("load", got[0], got[1])
	if !reflect.DeepEqual(c, Comparison{
		Load: "load", Rollcall: 2, Peer: 20, Ratio: 0.15, // the medians' ratio is 0.1
		RollcallRange: &Range{1, 3}, PeerRange: &Range{10, 40}, RatioRange: &Range{0.025, 0.2},
	}) {
		t.Errorf("%+v", c)
	}
}
