package busy

import (
	"testing"
	"time"
)

func TestSockets_AMeasurementIsUsedForAsLongAsItTook(t *testing.T) {
	for age, reused := range map[time.Duration]bool{time.Minute: true, 2 * time.Hour: false} {
		s := Sockets{measured: time.Now().Add(-age), delay: time.Hour}
		if got := s.Delay(); (got == time.Hour) != reused {
			t.Errorf("%s after a measurement of 1h: %s, want it reused: %v", age, got, reused)
		}
	}
}
