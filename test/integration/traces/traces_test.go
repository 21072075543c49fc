package traces_test

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const callerSpan = "0102030405060708"

type span struct {
	*otlp.Span
	node string
}

// collector is an OTLP receiver.
type collector struct {
	mu    sync.Mutex
	spans []span
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var data otlp.TracesData
	body, err := io.ReadAll(r.Body)
	if err != nil || r.URL.Path != "/v1/traces" || proto.Unmarshal(body, &data) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, batch := range data.ResourceSpans {
		node := ""
		for _, a := range batch.Resource.Attributes {
			if a.Key == "service.instance.id" {
				node = a.Value.GetStringValue()
			}
		}
		for _, s := range batch.ScopeSpans[0].Spans {
			c.spans = append(c.spans, span{s, node})
		}
	}
}

func (c *collector) received() []span {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.spans)
}

// tree renders the spans below a parent as name@node(children).
func tree(spans []span, trace, parent string) string {
	var children []string
	for _, s := range spans {
		if hex.EncodeToString(s.TraceId) == trace && hex.EncodeToString(s.ParentSpanId) == parent {
			below := tree(spans, trace, hex.EncodeToString(s.SpanId))
			children = append(children, fmt.Sprintf("%s@%s(%s)", s.Name, s.node, below))
		}
	}
	slices.Sort(children)
	return strings.Join(children, " ")
}

// awaitTrace registers through a node until one registration has the whole trace: an election may spoil any one.
func awaitTrace(t *testing.T, c *cluster.Cluster, got *collector, run int, via func(*cluster.Member) *cluster.Member) {
	wanted := map[string]string{}
	wait.Until(t, "a whole trace", func() bool {
		leader := c.Leader()
		node, trace := via(leader), fmt.Sprintf("%016x%016x", run, len(wanted))
		wanted[trace] = fmt.Sprintf("POST /nacos/v1/ns/instance@%[1]s(raft.propose@%[1]s("+
			"raft.await_members@%[2]s() raft.commit@%[2]s()))", node.ID, leader.ID)
		_, _ = node.Register("unsampled", "192.0.2.1", 80)
		_, _ = node.Call("POST", "/nacos/v1/ns/instance?password=hunter2&ip=192.0.2.1&port=80&serviceName="+trace, "",
			"traceparent: 00-"+trace+"-"+callerSpan+"-01")
		for trace, want := range wanted {
			if tree(got.received(), trace, callerSpan) == want {
				return true
			}
		}
		return false
	}, func() string { return tree(got.received(), fmt.Sprintf("%016x%016x", run, 0), callerSpan) })
}

func TestRegistration_IsOneTraceWithItsRaftPart(t *testing.T) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20")
	got := &collector{}
	receiver := httptest.NewServer(got)
	defer receiver.Close() // before the cluster's leak check: the SDK keeps idle connections
	c := cluster.StartCalm(t, 3, func(o *server.Options) { o.Trace.Endpoint, o.Trace.Sample = receiver.URL, 0 })

	awaitTrace(t, c, got, 1, func(leader *cluster.Member) *cluster.Member { return c.Others(leader)[0] })
	awaitTrace(t, c, got, 2, func(leader *cluster.Member) *cluster.Member { return leader })

	for _, s := range got.received() {
		if len(s.ParentSpanId) == 0 {
			t.Errorf("a trace was started with --trace-sample 0: %v", s)
		}
		if strings.Contains(s.String(), "hunter2") {
			t.Errorf("a span holds the password: %v", s)
		}
	}
}
