package longform

import "testing"

func TestSeed_IsFixedUnlessLongOrChosen(t *testing.T) {
	t.Setenv("RAPID_SEED", "")
	t.Setenv("ROLLCALL_E2E", "short")
	if seed := Seed(t); seed != 1 {
		t.Errorf("the short form has seed %d, want 1", seed)
	}
	t.Setenv("ROLLCALL_E2E", "long")
	if first, second := Seed(t), Seed(t); first == second {
		t.Errorf("the long form has seed %d twice", first)
	}
	t.Setenv("RAPID_SEED", "7")
	if seed := Seed(t); seed != 7 {
		t.Errorf("RAPID_SEED=7 gives seed %d", seed)
	}
}
