//go:build !race

package memnet

func spareRaceDetector() (restore func()) { return func() {} }
