package clocks

import (
	"testing"
	"testing/synctest"
	"time"
)

const zone = 8 * time.Hour

// old stands for a voter that reports no clock.
const old = time.Duration(-1)

type node struct {
	*Keeper
	offset time.Duration
}

func start(offset time.Duration) *node {
	n := &node{offset: offset}
	n.Keeper = New(func() time.Time { return time.Now().Add(n.offset) })
	return n
}

func readings(offsets []time.Duration) (all []Reading) {
	for _, offset := range offsets {
		r := Reading{Asked: time.Now()}
		if offset != old {
			r.Clock = time.Now().Add(offset)
		}
		all = append(all, r)
	}
	return all
}

// hear lets the node notice a jump, and then get new responses.
func (n *node) hear(voters int, others ...time.Duration) Verdict {
	n.Compare(Voters{Count: voters, Self: true})
	time.Sleep(time.Second)
	return n.Compare(Voters{Count: voters, Self: true, Others: readings(others)})
}

func TestCompare(t *testing.T) {
	type offsets = []time.Duration
	for name, c := range map[string]struct {
		atStart, later time.Duration
		voters         int
		others         offsets
		wrong          bool
		inUse          time.Duration
	}{
		"wrong from the start":              {zone, zone, 3, offsets{0, 0}, true, 0},
		"within the tolerance":              {tolerance, tolerance, 3, offsets{0, 0}, false, tolerance},
		"a jump that the others contradict": {0, -zone, 3, offsets{0, 0}, true, 0},
		"a jump that one confirms":          {0, zone, 3, offsets{0, zone}, false, zone},
		"a jump, and one voter is down":     {0, zone, 3, offsets{0}, false, 0},
		"a jump while cut off":              {0, zone, 3, nil, false, 0},
		"a jump among older versions":       {0, zone, 3, offsets{old, old}, false, zone},
		"a jump, and only an older one yet": {0, zone, 3, offsets{old}, false, 0},
		"a jump of a lone node":             {0, zone, 1, nil, false, zone},
		"two voters that differ":            {zone, zone, 2, offsets{0}, false, zone},
		"the others differ too":             {zone, zone, 3, offsets{0, 2 * agreement}, false, zone},
		"two of five are wrong together":    {zone, zone, 5, offsets{zone, 0, 0, 0}, true, 0},
		"two of five agree":                 {zone, zone, 5, offsets{0, 0}, false, zone},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := start(c.atStart)
			n.offset = c.later
			if got := time.Until(n.Now()); got != c.atStart {
				t.Errorf("%s: before any comparison the time is off by %v", name, got)
			}
			verdict := n.hear(c.voters, c.others...)
			if got := time.Until(n.Now()); verdict.Wrong != c.wrong || got != c.inUse {
				t.Errorf("%s: %+v, and the time is off by %v; want %v and %v", name, verdict, got, c.wrong, c.inUse)
			}
		})
	}
}

func TestCompare_KeepsTheMajoritysTimeAfterItIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(zone)
		n.hear(3, 0, 0)
		time.Sleep(time.Hour)
		verdict := n.hear(3, 0)
		if off := time.Until(n.Now()); verdict != (Verdict{Ahead: zone}) || off != 0 {
			t.Errorf("%+v, and the time is off by %v", verdict, off)
		}
	})
}

func TestCompare_AClockAtTheLimitDoesNotFlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(tolerance + time.Millisecond)
		n.hear(3, 0, 0)
		nearer := readings([]time.Duration{time.Second, time.Second})
		if !n.Compare(Voters{Count: 3, Self: true, Others: nearer}).Wrong {
			t.Error("it counts as right again")
		}
	})
}

func TestCompare_AResumedMachineIsNotJudgedByOldResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(0)
		before := Voters{Count: 3, Self: true, Others: readings([]time.Duration{0, 0})}
		time.Sleep(time.Second)
		n.offset = zone
		if verdict := n.Compare(before); verdict.Wrong {
			t.Errorf("%+v", verdict)
		}
		if verdict := n.hear(3, zone, zone); verdict.Wrong || time.Until(n.Now()) != zone {
			t.Errorf("%+v, and the time has moved by %v", verdict, time.Until(n.Now()))
		}
	})
}
