package configs

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestClosedNamespace_IsNotTakenForAnEmptyOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard })
		node := c.Leader()
		c.Until("accounts and configurations", func() bool { return node.Node.State().Accounts().Key != "" && node.Node.State().Configs() != nil })
		hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		for _, one := range []command.Command{
			command.UserCreate{User: account.User{Name: "ann", Hash: string(hash)}},
			command.RoleAdd{Binding: account.RoleBinding{Role: "dev", User: "ann"}},
			command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "dev:*:config/*", Action: "rw"}},
			command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "staging:DEFAULT_GROUP:config/*", Action: "r"}},
			command.UserCreate{User: account.User{Name: "pipeline", Hash: string(hash)}},
			command.RoleAdd{Binding: account.RoleBinding{Role: "writers", User: "pipeline"}},
			command.PermissionAdd{Permission: account.Permission{Role: "writers", Resource: "prod:*:config/*", Action: "w"}},
		} {
			if _, err := node.Node.Raft().Propose(t.Context(), one); err != nil {
				t.Fatal(err)
			}
		}
		s := shell{Shell: clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })}
		t.Setenv("ROLLCALL_PASSWORD", "password")
		as := " --user ann --addr " + node.HTTP
		s.write("folder/a", "a")
		s.Must("configs apply $DIR/folder -n dev --yes" + as)
		for _, line := range []string{"apply $DIR/folder --dry-run -n prod", "diff -f $DIR/folder -n prod", "diff -n dev --to-namespace prod",
			"diff -n prod --to-namespace dev", "-n prod", "changes -n prod", "export $DIR/prod.zip -n prod", "set a -f $DIR/folder/a -n prod", "clone -n prod --to-namespace dev", "clone -n dev --to-namespace prod --dry-run"} {
			s.Fails("configs "+line+as, cli.ExitDenied, "prod")
		}
		s.prints("configs apply $DIR/folder --dry-run -n staging"+as, 0, "1 change planned", "may read this configuration but not change it")
		s.Fails("configs apply $DIR/folder --yes -n staging"+as, cli.ExitDenied, "may not change")

		// A caller who may only write is not shut out, also with a request that is screened for its size.
		writing := " -n prod --yes --user pipeline --addr " + node.HTTP
		s.write("folder/large", strings.Repeat("x", 1<<20))
		s.prints("configs apply $DIR/folder"+writing, 0, "Applied 2 changes")
		s.Must("configs export $DIR/dev.zip -n dev" + as)
		s.prints("configs import $DIR/dev.zip"+writing, 0, "1 unchanged")
		s.Fails("configs apply $DIR/folder --prune"+writing, cli.ExitDenied, "may not read")
	})
}
