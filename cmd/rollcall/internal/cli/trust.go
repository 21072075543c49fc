package cli

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
)

// trustFlags are the connection flags that select certificates.
var trustFlags = []string{"context", "ca-file", "cert-file", "key-file"}

// AddTrust gives those flags to a command that is not Remote.
func AddTrust(cmd *cobra.Command) {
	all := connectionFlags()
	for _, name := range trustFlags {
		cmd.Flags().AddFlag(all.Lookup(name))
	}
	CompleteFlag(cmd, "context", CompleteContexts)
}

// NamesTrust reports whether the command line has a flag of AddTrust.
func NamesTrust(cmd *cobra.Command) bool { return slices.ContainsFunc(trustFlags, cmd.Flags().Changed) }

// Trust returns the settings with which a Remote command would reach addrs, given the flags of AddTrust.
// Without addrs they are those of the context.
func Trust(cmd *cobra.Command, addrs []string) (cfg api.Config, err error) {
	flags := connectionFlags()
	AcceptForms(flags)
	for _, addr := range addrs {
		err = errors.Join(err, flags.Set("addr", addr))
	}
	for _, name := range trustFlags {
		if f := cmd.Flags().Lookup(name); f.Changed {
			err = errors.Join(err, flags.Set(name, f.Value.String()))
		}
	}
	if err == nil {
		cfg, _, err = resolve(flags)
	}
	return cfg, err
}
