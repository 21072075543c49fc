package fsm

import (
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var createDev = command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "dev"}}

func permissionOn(resource string) command.Command {
	return command.PermissionAhead{Permission: account.Permission{Role: "team", Resource: resource, Action: "r"}}
}

func tokenFor(name string, namespaces ...string) command.Command {
	return command.TokenCreate{Token: account.APIToken{Name: name, Verifier: strings.Repeat("0", 64), Namespaces: namespaces, Action: "r", Expires: 1}}
}

func TestLevels_TheDeletionOfANamespace(t *testing.T) {
	fromLevel(t, command.LevelNamespaceAccess, "ends its access", func(n *node) bool {
		n.all(createDev, permissionOn("dev:*:*"), command.NamespaceDelete{ID: "dev", Confirmed: true})
		return len(n.Accounts().Permissions) == 0
	})
	fromLevel(t, command.LevelNamespaceAccess, "spares a draft", func(n *node) bool {
		n.store(draftOf("ann", putConfig("a", "1")))
		return n.do(command.NamespaceDelete{ID: "dev"}).Err != nil
	})
	fromLevel(t, command.LevelNamespaceAccess, "finds one that only a token names", func(n *node) bool {
		n.ok(tokenFor("team", "dev"))
		return n.do(command.NamespaceDelete{ID: "dev", Confirmed: true}).Err == nil
	})
}

func TestNamespaceDelete_TakesOnlyWhatNamesTheNamespace(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(createDev, permissionOn("dev:*:*"), permissionOn("dev:G:config/a"), permissionOn("dev:*"),
		permissionOn("*:*:*"), permissionOn("dev*:*:*"), permissionOn("dev2:*:*"), permissionOn("prod:dev:*"),
		tokenFor("only", "dev"), tokenFor("twice", "dev", "dev"), tokenFor("shared", "dev", "prod"), tokenFor("all", "*"),
		fallbackOf("lab", "dev"), fallbackOf("test", "dev", "prod"), fallbackOf("test/G", "dev/H", "prod/H"))
	n.refused(command.NamespaceDelete{ID: "dev"}, registry.ErrNamespaceNotEmpty)
	n.refused(command.NamespaceDelete{ID: "dev", Cautious: true}, registry.ErrNamespaceNotEmpty)
	n.refused(command.NamespaceDelete{ID: "*", Confirmed: true}, registry.ErrNamespaceNotFound)
	n.ok(command.NamespaceDelete{ID: "dev", Confirmed: true})

	loaded := newFSM(t, Options{})
	load(t, loaded, save(t, n.FSM))
	var left []string
	for _, p := range loaded.Accounts().Permissions {
		left = append(left, p.Resource)
	}
	for _, token := range loaded.Accounts().Tokens {
		left = append(left, token.Name+" for "+strings.Join(token.Namespaces, ","))
	}
	for _, r := range loaded.Inspector().Fallbacks().All() {
		left = append(left, r.String()+" to "+strings.Join(r.Names(), ","))
	}
	want := []string{"*:*:*", "dev*:*:*", "dev2:*:*", "prod:dev:*", "all for *", "shared for prod", "test to prod", "test/G to prod/H"}
	if !slices.Equal(left, want) {
		t.Errorf("it has left %q, want %q", left, want)
	}
}

func TestNamespaceDelete_OfTheDefaultNamespaceEndsNoAccess(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(permissionOn("public:*:*"), permissionOn(":*:*"), tokenFor("team", "public"))
	for _, id := range []string{"", registry.DefaultNamespace} {
		if got := n.Dependents(id).Items(); !slices.Equal(got, []dependents.Item(nil)) {
			t.Errorf("%q has the dependents %v", id, got)
		}
	}
}
