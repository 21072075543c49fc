package main

import "testing"

func TestSamples_GetNoWarning(t *testing.T) {
	intact, err := samples()
	if err != nil || len(intact) == 0 {
		t.Fatalf("%d samples: %v", len(intact), err)
	}
	for _, sample := range intact {
		if got, message := examine(sample); got != silent {
			t.Errorf("%s: %s", sample.name, message)
		}
	}
}
