//go:build !linux

package store

// heldFiles holds nothing here: only Linux tells whether a removed file is still being read.
type heldFiles struct{}

func holdSnapshots(string) heldFiles { return heldFiles{} }

func (heldFiles) release() {}
