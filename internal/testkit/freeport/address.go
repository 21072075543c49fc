// Package freeport gives tests addresses that stay theirs.
package freeport

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/ports"
)

// FreeAddress is host:port on 127.0.0.1 that nobody listens on and that this process has
// not given away before. Until the test ends it is held (on Linux): connections to it are
// refused while the test does not listen there, and no FreeAddress of another process, and
// nobody who asks the system for any port, gets the same one. It fails the test when there
// is none. Inside memnet.Test the address is one of that network. Safe for concurrent use.
func FreeAddress(t testing.TB) string {
	t.Helper()
	if network := memnet.Current(); network != nil {
		return network.FreeAddress()
	}
	var held ports.Set
	address, err := held.Add(0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := held.Release(); err != nil {
			t.Error(err)
		}
	})
	return address
}
