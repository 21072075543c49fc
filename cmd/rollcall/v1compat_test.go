package main

import "testing"

func TestSettings_V1Compat(t *testing.T) {
	expect := func(t *testing.T, want, file string, args ...string) {
		t.Helper()
		got, err := parse(t, file, args...)
		if err != nil || got.V1Compat != want || got.Validate() != nil {
			t.Errorf("%q, want %q: %v, %v", got.V1Compat, want, err, got.Validate())
		}
	}
	expect(t, "2", "")
	expect(t, "1.4", "", "--v1-compat", "1.4")
	expect(t, "2", "v1-compat: 2\n") // YAML reads both values as numbers
	expect(t, "1.4", "v1-compat: 1.4\n")
	t.Setenv("ROLLCALL_V1_COMPAT", "1.4")
	expect(t, "1.4", "")

	got, _ := parse(t, "", "--v1-compat", "3")
	if err := got.Validate(); err == nil || err.Error() != `--v1-compat "3": must be 1.4 or 2` {
		t.Errorf("an unknown version: %v", err)
	}
}
