package diagnostics

import (
	"slices"
	"testing"

	dto "github.com/prometheus/client_model/go"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestDiffering_IgnoresServicesThatChangedAfterTheIndex(t *testing.T) {
	service := func(name string, revision uint64, digest string) serviceDigest {
		return serviceDigest{registry.ServiceKey{Grouped: name}, revision, digest}
	}
	got := differing(map[string][]serviceDigest{
		"n1": {service("equal", 5, "a"), service("other", 10, "a"), service("busy", 5, "a"),
			service("missing", 5, "a")},
		"n2": {service("equal", 5, "a"), service("other", 10, "b"), service("busy", 11, "b"), service("new", 12, "a")},
	}, 10)
	if want := []registry.ServiceKey{{Grouped: "missing"}, {Grouped: "other"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestP99_IsTheBoundOfItsBucket(t *testing.T) {
	for fast, want := range map[uint64]apiv1.Duration{99: apiv1.Millis(1), 98: apiv1.Millis(500)} {
		h := &dto.Histogram{SampleCount: new(uint64(100)), Bucket: []*dto.Bucket{
			{UpperBound: new(0.001), CumulativeCount: &fast},
			{UpperBound: new(0.5), CumulativeCount: new(uint64(100))},
			{UpperBound: new(9.0), CumulativeCount: new(uint64(100))},
		}}
		if got := p99(h); got != want {
			t.Errorf("%d of 100 fast: got %s, want %s", fast, got, want)
		}
	}
}
