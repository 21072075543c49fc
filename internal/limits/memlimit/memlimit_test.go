package memlimit

import (
	"math"
	"testing"
)

func TestLowest_SkipsWhatIsNoLimit(t *testing.T) {
	got := lowest(Limit{math.MaxInt64, "unset"}, Limit{0, "failed"}, Limit{900, "machine"}, Limit{700, "cgroup"})
	if got != (Limit{700, "cgroup"}) {
		t.Errorf("got %+v", got)
	}
	if got := lowest(Limit{math.MaxInt64, "unset"}); got != (Limit{}) {
		t.Errorf("got %+v, want no limit", got)
	}
}

func TestStateBudget(t *testing.T) {
	for _, c := range []struct {
		limitMiB int64
		setting  string
		wantMiB  int64
	}{
		{450, "auto", 135}, {768, "", 230}, {2048, "auto", 716}, {16384, "auto", 6451}, {0, "auto", 0},
		{450, "off", 0}, {450, "1GiB", 1024}, {0, "3145728", 3},
	} {
		if got, err := (Limit{Bytes: c.limitMiB << 20}).StateBudget(c.setting); err != nil || got>>20 != c.wantMiB {
			t.Errorf("%+v: got %d MiB, %v", c, got>>20, err)
		}
	}
	for _, bad := range []string{"0", "512", "-1GiB", "much", "9EiB", "80%"} {
		if got, err := (Limit{}).StateBudget(bad); err == nil {
			t.Errorf("%q is taken for %d bytes", bad, got)
		}
	}
}
