package jsonsize

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

type inner struct {
	Labels map[string]string `json:"labels"`
}

type row struct {
	inner
	Name   *string   `json:"aLongerName"`
	Since  time.Time `json:"since"`
	Port   int
	Hidden string `json:"-"`
}

func TestOf_IsCloseToTheEncodedSize(t *testing.T) {
	long := func(s string) string { return strings.Repeat(s, 1000) }
	for name, v := range map[string]any{
		"plain":    long("a"),
		"controls": long("\x01\n\""),
		"html":     long("<&>\u2028"),
		"bytes":    []byte(long("ab")),
		"any":      map[string]any{"a": []any{long("x"), 1, nil}},
		"rows":     []row{{inner{map[string]string{"k": long("v")}}, new(long("n")), time.Unix(0, 0), 8080, long("hidden")}, {}},
	} {
		encoded, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		if got := Of(v); got < len(encoded) || got > len(encoded)*3/2 {
			t.Errorf("%s: estimated %d bytes, encoded %d", name, got, len(encoded))
		}
	}
}
