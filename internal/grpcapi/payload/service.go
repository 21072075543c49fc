package payload

import (
	"context"
)

// The two methods' full names. The proto file has no package, hence one name before the
// slash.
const (
	MethodRequest = "/Request/request"
	MethodStream  = "/BiRequestStream/requestBiStream"
)

// Stream is the stream of one client. Send must not be called by two goroutines at a
// time, nor Recv; one may send while another receives.
type Stream interface {
	Send(*Payload) error
	Recv() (*Payload, error)
	// Context ends with the stream.
	Context() context.Context
}
