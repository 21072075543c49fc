package simulation

import (
	"net/http"
	"os"
	"strings"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

const appUser, password = "app", "simulated"

// adminToken is "" without accounts. It is kept where the commands look for it.
func adminToken() string { return os.Getenv(cli.EnvToken) }

// authorize makes a request the administrator's, unless it has a token of its own.
func authorize(r *http.Request) {
	if token := adminToken(); token != "" && !strings.Contains(r.URL.RawQuery, "accessToken=") {
		r.Header.Set("Authorization", "Bearer "+token)
	}
}

// appAccount is what applications log in with.
func appAccount() (string, string) {
	if adminToken() == "" {
		return "", ""
	}
	return appUser, password
}

// createAccounts commits them itself, so that their passwords have bcrypt's lowest cost.
func (w *world) createAccounts() {
	if !w.setup.has(withAccounts) {
		return
	}
	leader := w.nodes.cluster.Leader().Node
	accounts := leader.State().Accounts
	w.nodes.cluster.Until("the first account", func() bool { return accounts().Key != "" })
	issuer := auth.New(auth.Options{Accounts: accounts, Cost: bcrypt.MinCost})
	w.t.Setenv(cli.EnvToken, issuer.Token(accounts().Users[0]))
	hash, err := issuer.Hash(w.t.Context(), password)
	if err != nil {
		w.t.Fatal(err)
	}
	create := func(name, action string, resources ...string) (token string) {
		all := []command.Command{command.UserCreate{User: account.User{Name: name, Hash: hash}}, command.RoleAdd{Binding: account.RoleBinding{Role: name, User: name}}}
		for _, resource := range resources {
			all = append(all, command.PermissionAdd{Permission: account.Permission{Role: name, Resource: resource, Action: action}})
		}
		for _, c := range all {
			if _, err := leader.Raft().Propose(w.t.Context(), c); err != nil {
				w.t.Fatal(err)
			}
		}
		user, _ := accounts().User(name)
		return issuer.Token(user)
	}
	create(appUser, "rw", "public:*:*", otherNamespace+":*:*", laptopNamespace+":*:*", raced.namespace+":*:*")
	w.guests = inviteGuests(create)
}
