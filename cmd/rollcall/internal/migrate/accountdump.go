package migrate

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/nacosdump"
)

// isFile reports whether a source is meant as one. A mistyped address is not, and may hold a password.
func isFile(source string) bool {
	_, err := os.Stat(source)
	return err == nil || source == "-" || strings.HasSuffix(strings.TrimSuffix(source, ".gz"), ".sql")
}

// importDump copies the accounts of a SQL dump, or settles some of them.
func (m *migration) importDump(ctx context.Context, f importFlags) error {
	if !m.accounts && !f.settles() || m.configs || f.follow || f.overwrite || len(m.namespaces) > 0 {
		return cli.Usagef("from a file, import takes only accounts: run rollcall import FILE --accounts, and rollcall configs import FILE for configurations")
	}
	theirs, err := m.readDump(ctx, f.nacosVersion)
	if err != nil {
		return err
	}
	a, err := m.pairAccounts(ctx, theirs)
	if err != nil {
		return err
	}
	if f.settles() {
		return m.settleDump(ctx, a, f)
	}
	if err := a.requireAdmins(f.admins); err != nil {
		return err
	}
	r := newCopied(m.dumpName(), f.dryRun)
	if err := cmp.Or(m.copyAccounts(ctx, a, f.admins, r), m.saveRecords(ctx, r, a.record)); err != nil {
		return err
	}
	return m.printCopy(r)
}

func (m *migration) settleDump(ctx context.Context, a *accounts, f importFlags) error {
	winners, err := choose(f, a.differing())
	if err != nil {
		return err
	}
	r := &settled{Source: m.dumpName(), DryRun: f.dryRun}
	if err := m.settleAccounts(ctx, a, winners, r); err != nil {
		return err
	}
	return m.printSettled(r)
}

func (m *migration) dumpName() string {
	if m.dump == "-" {
		return "standard input"
	}
	return filepath.Base(m.dump)
}

func (m *migration) readDump(ctx context.Context, nacosVersion string) (*accountsync.Source, error) {
	version, in := accountsync.ParseVersion(nacosVersion), m.Cmd.InOrStdin()
	if nacosVersion != "" && version.Major == 0 {
		return nil, cli.Usagef("--nacos-version %q: must be a version such as 2.5.1", nacosVersion)
	}
	if m.dump != "-" {
		file, err := os.Open(m.dump)
		if err != nil {
			return nil, cli.Usagef("%w", err)
		}
		defer file.Close()
		in = file
		defer m.Progress("reading").End() // not for a pipe, whose writer may be asking for a password
	}
	var found *nacosdump.Accounts
	_, err := cli.Interruptible(ctx, func() (_ []byte, err error) {
		found, err = nacosdump.ReadAccounts(in, nacosdump.DefaultLimits)
		return nil, err
	})
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, nacosdump.ErrNoAccounts):
		return nil, cli.Usagef("%s has %w: give a SQL dump with the tables users, roles and permissions", m.dumpName(), err)
	case err != nil:
		return nil, cli.Usagef("%s: %w", m.dumpName(), err)
	case len(found.Bindings) == 0: // every Nacos with users has at least its administrator's
		return nil, cli.Usagef("%s has users but no roles: dump the tables users, roles and permissions together", m.dumpName())
	case nacosVersion == "" && accountsync.Rows(*found).DependOnVersion():
		return nil, cli.Usagef("%s has a permission for the namespace public, which Nacos 2 and 3 read differently: "+
			"say which one wrote it, such as --nacos-version 2.5.1", m.dumpName())
	}
	return accountsync.NewSource(accountsync.Rows(*found), version), nil
}
