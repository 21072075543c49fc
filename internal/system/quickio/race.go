//go:build race

package quickio

const raceDetector = true
