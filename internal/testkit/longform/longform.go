// Package longform chooses between the sizes that tests have in CI and the full ones, which
// ROLLCALL_E2E=long asks for, and likewise between a fixed seed and a new one. It is for tests only.
package longform

import "os"

// Asked reports whether the full sizes are asked for. Call it inside a test: the go command does
// not notice earlier reads of the environment, and would show a cached result of the other form.
func Asked() bool { return os.Getenv("ROLLCALL_E2E") == "long" }

// Either returns long if the full sizes are asked for, and short otherwise.
func Either[T any](short, long T) T {
	if Asked() {
		return long
	}
	return short
}
