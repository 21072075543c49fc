//go:build !linux

package stopfile

func born(string) int64 { return 0 }
