package configs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
)

func TestQuotes_AreSharedAndBounded(t *testing.T) {
	const quotedBytes = 8 << 20
	q := quotes{maxBytes: quotedBytes}
	value := config.Value{Content: strings.Repeat("x", config.MaxContent)}
	first := &config.Version{Value: value}
	quoted := q.of(first)
	if &q.of(first)[0] != &quoted[0] {
		t.Error("a second reader got a copy")
	}
	for range quotedBytes / config.MaxContent / 2 {
		q.of(&config.Version{Value: value})
	}
	if q.entries[first] != nil || q.bytes > quotedBytes || len(q.entries) != len(q.order) {
		t.Errorf("%d entries of %d bytes are kept", len(q.entries), q.bytes)
	}
}

func TestGrayClient_KeepsABoundedSetOfLabels(t *testing.T) {
	labels := map[string]message.Text{"app_a": message.Text(strings.Repeat("x", maxLabel)), "app_Vipserver-Tag": "blue"}
	for i := range 2 * maxLabels {
		labels[fmt.Sprintf("app_k%02d", i)] = "v"
	}
	c := grayClient("10.0.0.1", labels)
	if len(c.Labels) != maxLabels || c.Labels["a"] != "" || c.Labels["k30"] != "v" || c.Tag != "blue" {
		t.Errorf("kept %+v", c)
	}
}
