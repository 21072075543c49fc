//go:build !race

package quickio

const raceDetector = false
