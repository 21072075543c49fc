package transport

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// network connects the transports of tests in virtual time.
var network memnet.Network
