package main

import (
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/nacosenv"
	"github.com/rollcall-io/rollcall/server"
)

// start is one run of serve, from its flags to the node.
type start struct {
	opts       server.Options
	configFile string
	check, dev bool
	seeds      []string
}

func (s *start) run(cmd *cobra.Command, _ []string) error {
	var caught hangups
	if !s.dev && !s.check {
		caught = catchHangups()
	}
	flags, stderr := cmd.Flags(), cmd.ErrOrStderr()
	if err := s.readSettings(flags); err != nil {
		return cli.Usagef("%w", err)
	}
	image, refusal := followNacosImage(flags, &s.opts, s.dev)
	if err := followCompose(flags, &s.opts); err != nil {
		refusal = errors.Join(refusal, cli.Usagef("%w", err))
	}
	warnings := slices.Concat(image.Warnings, settingWarnings(flags), signInWarnings(s.opts))
	for _, name := range strayEnv(flags, os.Environ()) {
		cmd.PrintErrf("rollcall: environment variable %s is no setting and does nothing (rollcall serve --help lists the flags)\n", name)
	}
	seeds, err := readSeeds(cmd, s.seeds)
	if refusal = errors.Join(refusal, err); s.check {
		if image.Reminder != "" {
			warnings = append(warnings, image.Reminder)
		}
		return checkSettings(cmd.Context(), cmd.OutOrStdout(), stderr, flags, s.opts, warnings, refusal)
	} else if refusal != nil {
		return refusal
	}
	log := newAnnouncer(stderr, s.opts)
	for _, warning := range warnings {
		log.Warn(warning)
	}
	defer setUpProcess(&s.opts)()
	onceReady := logReady(log, s.opts)
	if cli.IsTerminal(stderr) && !s.dev && startsBriefly(flags, s.opts) { // --dev is short already, and tests read its port from the log
		s.opts.Logger, onceReady = briefLogger(stderr, s.opts), welcome(stderr, s.opts)
	}
	if s.dev {
		return serveDev(cmd.Context(), s.opts, seeds, log, onceReady)
	}
	running, endHandling := caught.handle(cmd.Context(), log)
	defer endHandling()
	// Before the node writes anything, so that no crash leaves a directory that looks like an earlier release's.
	if image.Mark {
		nacosenv.Mark(s.opts.DataDir)
	}
	if image.Save {
		if err := nacosenv.Save(s.opts.DataDir, image.Record); err != nil {
			return err
		}
	}
	return serve(running, s.opts, onceReady)
}

// readSettings completes and validates s.opts.
func (s *start) readSettings(flags *pflag.FlagSet) error {
	if err := errors.Join(fillIn(flags, s.configFile), refuseStrayProtection(flags, os.Environ())); err != nil {
		return err
	}
	if s.dev {
		if err := confineToDev(flags, &s.opts); err != nil {
			return err
		}
	} else if flags.Changed("seed") {
		return errors.New("--seed needs --dev; a node that keeps its data takes files by rollcall configs import or configs apply")
	}
	return errors.Join(readBackupRecipients(flags, &s.opts), s.opts.Validate())
}
