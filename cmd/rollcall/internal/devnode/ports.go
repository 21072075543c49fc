package devnode

import (
	"errors"
	"fmt"
	"net"

	"github.com/rollcall-io/rollcall/internal/grpcapi/grpcport"
)

// ChoosePort replaces port 0 in an HTTP address by a free port whose gRPC port is free too: SDKs look for
// that 1000 above. Other addresses stay as they are.
func ChoosePort(address string) (chosen string, err error) {
	if _, port, _ := net.SplitHostPort(address); port != "0" {
		return address, nil
	}
	// Some systems count upwards, through a thousand ports that have none 1000 above them.
	for range 2000 {
		var web, grpc net.Listener
		if web, err = net.Listen("tcp", address); err != nil {
			break
		}
		chosen = web.Addr().String()
		if grpc, err = net.Listen("tcp", grpcport.Settings{HTTPAddr: chosen}.Address()); err == nil {
			return chosen, errors.Join(web.Close(), grpc.Close())
		}
		_ = web.Close() // nobody has connected
	}
	return "", fmt.Errorf("--http-addr %s: find two free ports: %w", address, err)
}
