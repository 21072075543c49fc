package main

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

func TestExcessive_CapsTimedOutSubscriptionsAndExpiredEdits(t *testing.T) {
	for _, c := range []struct {
		timedOut, expired int // of 100 each
		want              []string
	}{
		{25, 5, nil},
		{26, 5, []string{"26 of 100 subscriptions timed out, more than 25%"}},
		{25, 6, []string{"6 of 100 instances whose edit expired in a gap of over 60 s, more than 5%"}},
	} {
		spans := map[string][]judge.Span{"orders": make([]judge.Span, c.timedOut)}
		h := &history{Instances: make([]judge.Instance, 100),
			Links:     map[string][]gate.Link{"java-2-consumer": {{Subscriptions: make([]gate.Subscription, 100)}}},
			Consumers: []judge.Consumer{{Name: "java-2 callbacks", Unsubscribed: spans}, {Name: "java-2 cache", Unsubscribed: spans}}}
		expired := map[string]bool{}
		for i := range c.expired {
			expired[fmt.Sprint("127.9.0.", i)] = true
		}
		v := judge.Verdict{Excused: map[judge.Reason]map[string]bool{judge.Expired: expired}}
		if got := sdkFaultsOf(h, v).excessive(); !slices.Equal(got, c.want) {
			t.Errorf("%d timed out, %d expired: got %q, want %q", c.timedOut, c.expired, got, c.want)
		}
	}
}
