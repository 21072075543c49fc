package proposer

import (
	"errors"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// AsError finds the registry's error in err; what is none has an unknown outcome.
func AsError(err error) *registry.Error {
	if e, ok := errors.AsType[*registry.Error](err); ok {
		return e
	}
	return registry.ErrUncertain.Because(err.Error())
}

// faultOf says what an error of Raft means for the commands of the entry.
func faultOf(err error) *registry.Error {
	switch {
	// Refused before the entry was appended.
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return registry.ErrNotLeader
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return registry.ErrOverloaded
	}
	// Appended here, perhaps elsewhere too: leadership lost, shut down, a store error.
	return registry.ErrUncertain.Because("outcome unknown: " + err.Error())
}

// faultName is the metric label of a fault.
func faultName(e *registry.Error) string {
	switch e.Code {
	case registry.CodeNotLeader:
		return "not_leader"
	case registry.CodeNoLeader:
		return "no_leader"
	case registry.CodeOverloaded:
		return "overloaded"
	case registry.CodeUncertain:
		return "uncertain"
	case registry.CodeTimeout:
		return "timeout"
	case registry.CodeDiskFull:
		return "disk_full"
	}
	return "other"
}
