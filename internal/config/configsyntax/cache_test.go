package configsyntax

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
)

func TestCache_ParsesATextOnceForEachUserAndFormat(t *testing.T) {
	var c Cache
	parses := 0
	count := func(_ int, work func() error) error {
		parses++
		return work()
	}
	cases := [][3]string{{"ann", "a.yaml", "a: 1\na: 2"}, {"ann", "a.yaml", "a: ["}, {"ann", "a.json", "a: ["}, {"bob", "a.json", "a: ["}}
	for range 3 {
		for _, one := range cases {
			got, err := c.Examine(one[0], one[1], "text", one[2], count)
			if want := Examine(one[1], "text", one[2]); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q: got %+v and %v, want %+v", one, got, err, want)
			}
		}
	}
	if parses != len(cases) {
		t.Errorf("%d parses of %d texts", parses, len(cases))
	}
}

func TestCache_KeepsNoRefusalAndIsBounded(t *testing.T) {
	var c Cache
	busy := errors.New("busy")
	for range 2 {
		if _, err := c.Examine("", "a.yaml", "yaml", "a: [", func(int, func() error) error { return busy }); err != busy {
			t.Fatalf("got %v", err)
		}
	}
	const most = maxCached / perEntry
	for i := range most + 100 {
		c.Examine("", "a.txt", "text", fmt.Sprint(i), func(_ int, work func() error) error { return work() })
	}
	if len(c.reports) != most {
		t.Errorf("%d entries, want %d", len(c.reports), most)
	}
}
