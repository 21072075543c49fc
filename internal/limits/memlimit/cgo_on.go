//go:build cgo

package memlimit

const withCgo = true
