package grpcclient

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/sdkmodel/light"
)

var (
	// ErrTimeout means that a connection or a response did not come in time.
	ErrTimeout = light.ErrTimeout
	// ErrRefused means that the node responded with an error.
	ErrRefused = light.ErrRefused
)

type (
	// Light is a connection for fleets that share their cores with the nodes. It makes one call at a time.
	Light = light.Light
	// LightOptions configure a Light.
	LightOptions = light.LightOptions
)

// DialLight connects, checks the server and sends the set-up. It does not retry. The caller closes the result.
func DialLight(o LightOptions) (*Light, error) { return light.Dial(context.Background(), o) }

// Field is the first string of that name in a JSON text, which must have no escapes. It is a part of text.
func Field(text []byte, name string) []byte { return light.Field(text, name) }
