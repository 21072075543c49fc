// Package need decides what becomes of a test that lacks a permission or a tool.
package need

import (
	"os"
	"testing"
)

// NoSkipsVariable names the environment variable that turns such skips into failures. .ci/run sets it.
const NoSkipsVariable = "ROLLCALL_NO_SKIPS"

// NoSkips reports whether every test must run.
func NoSkips() bool { return os.Getenv(NoSkipsVariable) == "1" }

// Skipf ends a test whose set-up is not possible here: as skipped, or under NoSkips as failed.
func Skipf(t testing.TB, format string, args ...any) {
	t.Helper()
	if NoSkips() {
		t.Fatalf(format+" ("+NoSkipsVariable+"=1 allows no skip)", args...)
	}
	t.Skipf(format, args...)
}
