package wildcard

import (
	"strings"
	"testing"
)

func TestFinder_FindsAPatternInAnyCaseAcrossWindows(t *testing.T) {
	const text = "Ribbon.ReadTimeout=5 ΟΔΟΣ 订单\xff"
	for pattern, want := range map[string]bool{
		"": true, "*": true, "readtimeout": true, "*READ*out=*": true, "οδος 订单": true, "ribbon*订": true,
		"timeout*read": false, "read*read": false, "readtimeouts": false,
	} {
		finder := NewFinder(pattern)
		for pad := window - len(text); pad <= window+1; pad++ {
			if got := finder.In(strings.Repeat("-", pad) + text); got != want {
				t.Errorf("%q after %d bytes: got %t", pattern, pad, got)
			}
		}
	}
}

func TestFinder_DoesNotCopyTheText(t *testing.T) {
	finder, text := NewFinder("absent"), strings.Repeat("Key=Value\n", 20_000)
	// The count includes what the runtime allocates meanwhile. Over many runs that rounds down to 0, and a copy does not.
	if allocs := testing.AllocsPerRun(20, func() { finder.In(text) }); allocs > 0 || cap(finder.folded) > 2*window {
		t.Errorf("%v allocations, a buffer of %d bytes", allocs, cap(finder.folded))
	}
}
