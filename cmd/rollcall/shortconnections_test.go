package main

import "testing"

func TestSettings_JavaShortConnections(t *testing.T) {
	expect := func(off bool, file string, args ...string) {
		t.Helper()
		got, err := parse(t, file, args...)
		if err != nil || got.NoJavaShortConnections != off {
			t.Errorf("turned off: %t, want %t: %v", got.NoJavaShortConnections, off, err)
		}
	}
	expect(false, "")
	expect(true, "", "--java-short-connections=false")
	expect(true, "java-short-connections: false\n")
	t.Setenv("ROLLCALL_JAVA_SHORT_CONNECTIONS", "false")
	expect(true, "")
}
