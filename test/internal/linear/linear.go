// Package linear is the porcupine model of one instance or configuration. Its state is the value that
// was registered or published, 0 while it is absent.
package linear

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// Kind is what an operation does.
type Kind string

// The output of a Read is the value as an int. The other kinds have none.
const (
	Register   Kind = "register"
	Deregister Kind = "deregister"
	Read       Kind = "read"
	Restore    Kind = "restore"
	// Swap is a compare-and-swap that succeeded, LostSwap one that did not. Any succeeds on what is absent.
	Swap     Kind = "swap"
	LostSwap Kind = "lost swap"
)

// Input is an operation. Value is what a Register writes, or what the backup of a Restore holds.
type Input struct {
	Kind  Kind
	Value int
	// Expect is what a swap compares with.
	Expect int
}

// Model accepts the histories that a single copy of the instance could have given.
var Model = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		switch in := input.(Input); in.Kind {
		case Register, Restore:
			return true, in.Value
		case Deregister:
			return true, 0
		case Swap:
			return state == 0 || state == in.Expect, in.Value
		case LostSwap:
			return state != 0 && state != in.Expect, state
		}
		return output == state, state
	},
	DescribeOperation: func(input, output any) string {
		in := input.(Input)
		return fmt.Sprintf("%s %d: %v", in.Kind, in.Value, output)
	},
}
