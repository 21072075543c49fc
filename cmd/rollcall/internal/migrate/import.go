package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
)

// minTTL keeps the beats of a bridge, one every third of the TTL, distinct from those of a client.
const minTTL = time.Minute

type importFlags struct {
	dryRun, overwrite, follow, skipCopy bool
	nacosVersion                        string
	admins, take, keep                  []string
	bridge                              bridge.Options
}

func newImport() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "import SOURCE",
		GroupID: cli.GroupChange,
		Short:   "Copy from Nacos; with --follow, bridge both registries while clients move",
		Long: `Copy namespaces, service settings, persistent instances, the names of accounts and, unless
--configs=false, configurations. The copy adds what is missing and deletes nothing: after an
interruption, run it again. Configurations include the MCP servers and agent cards of Nacos 3;
its other AI resources are named, but not copied.

--accounts copies users with their passwords, roles and permissions, and names what it leaves
out. A user or role that has other rights in rollcall stays as it is, also with --overwrite. For
accounts alone, SOURCE can be a SQL dump of Nacos' database, or - for standard input.

--follow then mirrors the ephemeral instances of each registry into the other until it is
stopped, so that clients can move one by one, and move back. Its copy leaves out what was deleted
in rollcall since an earlier one. Only with --configs does it copy configurations, follow their
changes and deletions in Nacos, and report those edited on both sides.
The keys by which Dubbo's consumers find providers cross in both directions.

--take and --keep settle differences that compare has named, and change nothing else. Both can
be repeated, and * stands for any text. With --take, * selects only differences that block, and
neither a deletion nor an instance with an override. Accounts are named user/NAME and role/NAME,
and AI resources ai:KIND/NAMESPACE/NAME.`,
		Example: `  rollcall import nacos://nacos.internal --dry-run
  rollcall import nacos://admin@n1,n2,n3 -n public,prod
  rollcall import nacos.sql --accounts --admin nacos
  rollcall import nacos://nacos.internal --configs --follow --skip-copy
  rollcall import nacos://nacos.internal --take prod/SHOP/shop.yaml`,
	}
	var f importFlags
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "show the changes without making them")
	cmd.Flags().BoolVar(&f.overwrite, "overwrite", false, "also replace what has other values in rollcall; configurations only with --configs")
	cmd.Flags().BoolVar(&f.follow, "follow", false, "keep mirroring ephemeral instances in both directions")
	cmd.Flags().StringArrayVar(&f.take, "take", nil, "give rollcall Nacos' side of the difference with this `name`, even a deletion")
	cmd.Flags().StringArrayVar(&f.keep, "keep", nil, "accept rollcall's side of the difference with this `name`")
	cmd.Flags().StringArrayVar(&f.admins, "admin", nil, "with --accounts: let this `user`, an administrator in Nacos, be one in rollcall; can be repeated")
	cmd.Flags().StringVar(&f.nacosVersion, "nacos-version", "", "the `version` of the Nacos that wrote a dump, which decides what the permission public:*:* means")
	cli.AddYes(cmd)
	following := f.followFlags()
	cmd.Flags().AddFlagSet(following)
	withSource(cmd, time.Second, func(ctx context.Context, m *migration) error {
		if err := cmp.Or(f.validate(following), f.validateAccounts(m)); err != nil {
			return err
		}
		if m.dump != "" {
			return m.importDump(ctx, f)
		}
		return m.runImport(ctx, f)
	})
	cmd.Flag("configs").Usage = "include configurations; the default, except with --follow"
	return cmd
}

func (f *importFlags) followFlags() *pflag.FlagSet {
	flags, b := &pflag.FlagSet{}, &f.bridge
	flags.BoolVar(&f.skipCopy, "skip-copy", false, "only mirror; starts even while a registry is down")
	flags.BoolVar(&b.OneWay, "one-way", false, "write nothing to the source")
	flags.DurationVar(&b.TTL, "ttl", 90*time.Second, "how long mirrors outlive this command")
	flags.DurationVar(&b.Linger, "linger", 2*time.Second, "how long a mirror outlives its original")
	flags.DurationVar(&b.Hold, "hold", 15*time.Minute, "how long mirrors outlive a registry that is down")
	flags.DurationVar(&b.Settle, "settle", time.Minute, "how long clients get to return to a restarted registry")
	flags.VisitAll(func(flag *pflag.Flag) { flag.Usage = "with --follow: " + flag.Usage })
	return flags
}

func (f *importFlags) settles() bool { return len(f.take)+len(f.keep) > 0 }

func (f *importFlags) validate(following *pflag.FlagSet) (err error) {
	following.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !f.follow {
			err = cli.Usagef("--%s needs --follow", flag.Name)
		} else if d, _ := following.GetDuration(flag.Name); d < 0 { // 0 for other types
			err = cli.Usagef("--%s %s: must not be negative", flag.Name, d)
		}
	})
	switch b := f.bridge; {
	case b.TTL < minTTL || b.TTL > time.Hour:
		return cli.Usagef("--ttl %s: must be between 1m and 1h", b.TTL)
	case f.settles() && (f.follow || f.overwrite):
		return cli.Usagef("--take and --keep change only what they name: they take neither --follow nor --overwrite")
	case f.skipCopy && f.overwrite:
		return cli.Usagef("--overwrite has no effect with --skip-copy")
	}
	return err
}

func (f *importFlags) validateAccounts(m *migration) error {
	switch {
	case len(f.admins) > 0 && (!m.accounts || f.settles()):
		return cli.Usagef("--admin needs --accounts, without --take or --keep")
	case m.accounts && f.skipCopy:
		return cli.Usagef("--accounts has no effect with --skip-copy: the bridge does not follow accounts")
	case f.nacosVersion != "" && m.dump == "":
		return cli.Usagef("--nacos-version is for a dump: a running Nacos tells its version")
	}
	return nil
}

func (m *migration) runImport(ctx context.Context, f importFlags) error {
	// A bridge that restarts during an outage must still renew the mirrors that it can reach.
	if err := m.connect(ctx); err != nil && !(f.skipCopy && errors.Is(err, nacos.ErrUnavailable)) {
		return err
	}
	if m.configs = m.configs || len(f.keep) > 0; m.configs { // a decision to keep is stored as a configuration
		if err := m.checkConfigs(ctx); err != nil && !(f.skipCopy && errors.Is(err, api.ErrUnavailable)) {
			return err
		}
	}
	if f.settles() {
		return m.settle(ctx, f)
	}
	if f.skipCopy {
		return m.follow(ctx, f)
	}
	if !f.follow && !m.Cmd.Flags().Changed("configs") {
		if err := m.includeConfigs(ctx); err != nil {
			return fmt.Errorf("configurations: %w\nNothing was changed. To import all else, pass --configs=false", err)
		}
	}
	result, err := m.copy(ctx, f)
	if err == nil {
		err = m.endImportWait(ctx, result)
	}
	if err != nil {
		return err
	}
	if f.follow {
		if err := m.Stream(result, result.render); err != nil {
			return err
		}
		return m.follow(ctx, f)
	}
	return m.printCopy(result)
}
