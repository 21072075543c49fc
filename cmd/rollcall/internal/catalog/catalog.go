// Package catalog gives the simulation the commands for services and instances.
package catalog

import (
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
)

// Commands returns those that show the registry and those that change traffic.
func Commands() []*cobra.Command { return append(inspect.Commands(), traffic.Commands()...) }
