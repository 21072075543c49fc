// Package linear is the porcupine model of one instance. Its state is the value that the instance
// was registered with, 0 while it is absent.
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
)

// Input is an operation. Value is what a Register writes, or what the backup of a Restore holds.
type Input struct {
	Kind  Kind
	Value int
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
		}
		return output == state, state
	},
	DescribeOperation: func(input, output any) string {
		in := input.(Input)
		return fmt.Sprintf("%s %d: %v", in.Kind, in.Value, output)
	},
}
