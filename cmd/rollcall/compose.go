package main

import (
	"fmt"
	"net/netip"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/server"
)

// composeBind is the host's address on which docker-compose.yml publishes the ports. Compose has no conditions,
// so the node decides what follows from it.
const composeBind = "ROLLCALL_COMPOSE_BIND"

// followCompose decides who needs a login, unless a setting has. To a node, a client of a published port is another machine,
// so ports on loopback open the cluster. On any other address the operator must choose, since the cluster may be open already.
func followCompose(flags *pflag.FlagSet, opts *server.Options) error {
	bind := os.Getenv(composeBind)
	if bind == "" || opts.Auth || opts.AuthOff {
		return nil
	}
	if addr, err := netip.ParseAddr(strings.Trim(bind, "[]")); err != nil || !addr.IsLoopback() {
		return fmt.Errorf("ROLLCALL_BIND publishes the ports on %.60q, so say who needs a login: put ROLLCALL_AUTH=true into .env, "+
			"or ROLLCALL_AUTH=false if every machine that reaches them may read and change all services and configurations", bind)
	}
	opts.AuthOff = true
	annotate(flags.Lookup("auth"), sourceKey, composeBind)
	return nil
}
