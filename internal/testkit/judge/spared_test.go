package judge

import "testing"

func TestHold_FollowsTheMetadata(t *testing.T) {
	lane := func(name string) map[string]string { return map[string]string{"lane": name} }
	var s state
	for i, step := range []struct {
		Change
		listed bool
	}{
		{Change{Op: Register}, true},
		{Change{Op: Hold, Metadata: lane("spare")}, false},
		{Change{Op: Register, Metadata: lane("spare")}, true},
		{Change{Op: Edit, Metadata: lane("main")}, false},
		{Change{Op: Deregister}, false},
		{Change{Op: Register, Metadata: lane("spare")}, true},
		{Change{Op: Register, Metadata: lane("main")}, false},
		{Change{Op: Release}, true},
	} {
		s = s.apply(step.Change, false)
		if listed := s.listed() != nil; listed != step.listed {
			t.Errorf("step %d, %+v: listed is %t", i, step.Change, listed)
		}
	}
}
