package txn

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// described is the nth instance with metadata such as "version=1 pid=#", where # stands for n.
func described(n int, metadata string) *registry.Instance {
	var pairs []registry.Pair
	for pair := range strings.FieldsSeq(strings.ReplaceAll(metadata, "#", fmt.Sprint(n))) {
		key, value, _ := strings.Cut(pair, "=")
		pairs = append(pairs, registry.Pair{Key: key, Value: value})
	}
	return &registry.Instance{Spec: registry.Spec{
		Address: registry.Address{Cluster: registry.DefaultCluster, IP: fmt.Sprintf("10.0.%d.%d", n/256, n%256), Port: 80},
		Healthy: true, Enabled: true, Weight: 1, Metadata: registry.NewMetadata(pairs)}}
}

// grown is a service with an instance for each metadata, and the last of those.
func grown(metadata ...string) (svc *registry.Service, last *registry.Instance) {
	draft := registry.NewDraft(registry.ServiceKey{}, 0)
	for n, m := range metadata {
		last = described(n, m)
		draft.Put(last)
	}
	return draft.Service(), last
}

func times(n int, metadata ...string) (all []string) {
	for range n {
		all = append(all, metadata...)
	}
	return all
}

func addsCapacity(svc *registry.Service, added *registry.Instance) bool {
	return leewayOf(svc, nil, added) == notify.LongLeeway
}

// What Spring Cloud Alibaba registers, and Dubbo for an interface and for an application.
const (
	spring    = "preserved.register.source=SPRING_CLOUD IPv6=[fd00::#] management.port=900# "
	dubbo2    = "side=provider methods=greet release=2.7.8 dubbo=2.0.2 interface=a.Greeter version=1.0.0 revision=1.0.0 pid=# timestamp=157830266330# "
	dubbo3    = `dubbo.endpoints=[{"port":2088#}] dubbo.metadata-service.url-params={"port":"2088#"} dubbo.metadata.storage-type=local timestamp=165491629861# `
	revisionA = "dubbo.metadata.revision=a662fd22"
)

func TestAddsCapacity_ByMetadata(t *testing.T) {
	for name, c := range map[string]struct {
		present []string
		added   string
		canWait bool
	}{
		"the same metadata":                 {times(1, "version=1"), "version=1", true},
		"the second of a version":           {append(times(9, "version=1"), "version=2"), "version=2", true},
		"the second of Spring Cloud":        {times(1, spring), spring, true},
		"the second of a Dubbo interface":   {times(1, dubbo2), dubbo2, true},
		"the second of a Dubbo application": {times(1, dubbo3+revisionA), dubbo3 + revisionA, true},
		"pods in any spelling":              {times(1, "k8s.pod.name=# POD_ID=# podName=# podIP=#"), "k8s.pod.name=# POD_ID=# podName=# podIP=#", true},
		"an unknown key, different in each": {times(4, "boot=#"), "boot=#", true},
		"the same, with one coincidence":    {append(times(6, "boot=#"), "boot=0"), "boot=#", true},
		"a known mix in a large service":    {times(500, "zone=a v=1 n=#", "zone=b v=1 n=#", "zone=a v=2 n=#"), "zone=b v=1 n=#", true},

		"another version beside one":         {times(1, "version=1"), "version=2", false},
		"another version beside timestamps":  {times(9, "version=1 timestamp=#"), "version=2 timestamp=#", false},
		"a version for each instance":        {times(9, "app.version=#"), "app.version=#", false},
		"a shard for each instance":          {times(9, "shardId=#"), "shardId=#", false},
		"the first of a zone":                {times(3, spring+"zone=a", spring+"zone=b"), spring + "zone=c", false},
		"the first of a version in its zone": {[]string{"zone=a version=2", "zone=b version=1"}, "zone=b version=2", false},
		"the first with a tag":               {times(5, dubbo2), dubbo2 + "dubbo.tag=gray", false},
		"the first without a tag":            {times(5, dubbo2+"dubbo.tag=gray"), dubbo2, false},
		"another key with the same value":    {times(1, "blue=1"), "green=1", false},
		"the first of a revision":            {times(5, dubbo3+revisionA), dubbo3 + "dubbo.metadata.revision=7c65b86f", false},
		"an unknown key beside few":          {times(3, "colour=#"), "colour=#", false},
		"an unknown key that others share":   {times(3, "colour=red", "colour=blue"), "colour=green", false},
		"the first of many cells":            {times(5, strings.Fields("cell=a cell=b cell=c cell=d cell=e cell=f cell=g cell=h")...), "cell=new", false},
		"a word that only ends like port":    {times(1, "transport=tcp"), "transport=quic", false},
	} {
		if got := addsCapacity(grown(append(c.present, c.added)...)); got != c.canWait {
			t.Errorf("%s: can wait %v", name, got)
		}
	}
}

func TestAddsCapacity_ATwinMustBeUsable(t *testing.T) {
	svc, added := grown("version=1", "version=2", "version=2")
	svc.Instances()[1].Healthy = false
	if addsCapacity(svc, added) {
		t.Error("the only healthy instance of its version can wait")
	}
}

func BenchmarkAddsCapacity(b *testing.B) {
	for name, added := range map[string]string{"twin": dubbo2 + "n=# zone=a", "none": dubbo2 + "n=# zone=b"} {
		svc, last := grown(append(times(19_999, dubbo2+"n=# zone=a"), added)...)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				addsCapacity(svc, last)
			}
		})
	}
}
