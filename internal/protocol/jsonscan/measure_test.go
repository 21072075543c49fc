package jsonscan

import (
	"strings"
	"testing"
)

func TestMeasure(t *testing.T) {
	for text, want := range map[string]Shape{
		`1`:                            {Values: 1},
		`[ ]`:                          {Values: 1, Depth: 1},
		`{"a":[{},{},[1,2,3,4]],"":0}`: {Values: 10, Members: 2, Depth: 3, LongestArray: 4, StringBytes: 1, PathBytes: 1},
		`{"a":1,"b":2,"c":3}`:          {Values: 4, Members: 3, Depth: 1, StringBytes: 3, PathBytes: 1},
		`{"ab":[{"c":"value","def" x`:  {Values: 5, Members: 2, Depth: 3, LongestArray: 1, StringBytes: 11, PathBytes: 5},
		`["[,:\"{","ab"]`:              {Values: 3, Depth: 1, LongestArray: 2, StringBytes: 8, EscapedBytes: 6},
		`]],"open\`:                    {Values: 2, StringBytes: 5, EscapedBytes: 5},
		strings.Repeat("[", 1000):      {Values: 65, Depth: 65, LongestArray: 1},
	} {
		if got := Measure(text); got != want {
			t.Errorf("%.40s: got %+v, want %+v", text, got, want)
		}
	}
}
