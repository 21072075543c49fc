package encode

import (
	"math"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestAppendValue_PrintsAsJavaDoes(t *testing.T) {
	t.Parallel()
	v := struct {
		Text     string   `json:"text"`
		Double   Double   `json:"double"`
		Float    Float    `json:"float"`
		Metadata Metadata `json:"metadata"`
		None     Metadata `json:"none"`
		Selector Selector `json:"selector"`
		Checker  Checker  `json:"checker"`
	}{"<a&b>", 1, 0.1, Metadata{{Key: "z", Value: "<"}, {Key: "a", Value: "1"}}, nil, Selector{Type: registry.SelectorNone}, Checker{Type: "TCP"}}
	const want = `x{"text":"<a&b>","double":1.0,"float":0.1,"metadata":{"z":"<","a":"1"},"none":{},"selector":{"type":"none"},"checker":{"type":"TCP"}}`
	if got, err := AppendValue([]byte("x"), v); err != nil || string(got) != want {
		t.Errorf("%s, %v\nwant %s", got, err, want)
	}
	if got, err := AppendValue(nil, Double(math.NaN())); err == nil {
		t.Errorf("NaN is written as %s", got)
	}
}
