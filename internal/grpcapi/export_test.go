package grpcapi

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
)

// SmallBody is the size above which the caller is authenticated first.
const SmallBody = smallBody

// CallTypes are the types of all unary calls.
func CallTypes() []string {
	return slices.Concat(slices.Sorted(maps.Keys(handlers)), configmsg.Requests(), []string{message.TypeServerCheck})
}

// Limits of a type of message.
func Limits(kind string) (maxBody int, writes bool) {
	return max(largeTypes[kind].maxBody, smallBody), largeTypes[kind].writes
}
