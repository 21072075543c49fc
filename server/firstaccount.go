package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"time"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// readyPoll is how often a starting node looks whether it has caught up, and setUpRetry how soon it repeats a failed step.
const readyPoll, setUpRetry = 5 * time.Millisecond, 200 * time.Millisecond

// setUpPatience is how long refused writes keep a node unready, as on a low disk. It goes on trying afterwards.
const setUpPatience = 10 * time.Second

// filePassword is that of AuthAdminPasswordFile if it can become a new password, and else empty.
func (n *Node) filePassword() string {
	if utf8.RuneCountInString(n.firstPassword) < n.authority.MinPassword() {
		return ""
	}
	return n.firstPassword
}

// lacksFirstAccount reports whether admin is missing, or has a generated password that this node's file is to replace.
func (n *Node) lacksFirstAccount() bool {
	accounts := n.state.Accounts()
	admin, _ := accounts.User(account.FirstUser)
	return accounts.Key == "" || n.filePassword() != "" && auth.IsGenerated(admin.Hash)
}

// setUpAccounts makes the key that signs tokens and the first account, unless the cluster has them. Every node tries
// once it has caught up. One of them wins, and prints the password unless it came from a file.
func (n *Node) setUpAccounts(ctx context.Context) {
	for n.raft.Ready() != nil { // until then, the accounts may just not be here
		if !clock.Sleep(ctx, readyPoll) {
			return
		}
	}
	defer n.accountsSetUp.Store(true)
	if !n.lacksFirstAccount() {
		if n.firstPassword != "" {
			n.log.Info("accounts are set up already, so --auth-admin-password-file changes no password")
		}
		return
	}
	password, hash := n.firstCredentials(ctx)
	first := command.AuthInit{Key: auth.NewKey(), Admin: account.User{Name: account.FirstUser, Hash: hash}}
	for began := time.Now(); ctx.Err() == nil && n.lacksFirstAccount(); {
		var change command.Command = first
		if n.state.Accounts().Key != "" {
			change = command.UserUpdate{User: first.Admin}
		}
		// The outcome shows in the state: a refusal is another node's success, and an uncertain write is repeated as the same.
		if _, err := n.raft.Propose(ctx, change); err != nil && n.lacksFirstAccount() {
			if time.Since(began) > setUpPatience && !n.accountsSetUp.Swap(true) {
				n.log.Warn("the password of admin cannot be stored yet", "err", err)
			}
			clock.Sleep(ctx, setUpRetry)
		}
	}
	if admin, _ := n.state.Accounts().User(account.FirstUser); admin == first.Admin {
		n.announce(password)
	}
}

// firstCredentials are those of admin. The hash is empty if ctx ends first.
func (n *Node) firstCredentials(ctx context.Context) (password, hash string) {
	password = n.filePassword()
	if password == "" {
		password = rand.Text()
		for len(password) < n.authority.MinPassword() {
			password += rand.Text()[:1]
		}
		return password, auth.HashGenerated(password)
	}
	hash, _ = hashed(ctx, n.authority.Hash, password)
	return password, hash
}

// hashed asks for a hash again while logins leave no turn for it. The error is that of ctx.
func hashed(ctx context.Context, hash func(context.Context, string) (string, error), password string) (string, error) {
	for {
		text, err := hash(ctx, password)
		if err == nil {
			return text, nil
		}
		if !clock.Sleep(ctx, setUpRetry) {
			return "", ctx.Err()
		}
	}
}

// announce prints the first password where its operator looks, and not into the log.
func (n *Node) announce(password string) {
	if n.filePassword() != "" {
		n.log.Info("account made with the password of --auth-admin-password-file", "user", account.FirstUser)
		return
	}
	if n.firstPassword != "" {
		n.log.Warn("the password of --auth-admin-password-file is too short, so admin has a generated one")
	}
	to := cmp.Or[io.Writer](n.opts.Stdout, os.Stdout)
	if _, err := fmt.Fprintf(to, "rollcall made the account %s. Its password, shown only this once: %s\n", account.FirstUser, password); err != nil {
		n.log.Error("the first password could not be printed; set another as for a lost one", "err", err)
		return
	}
	n.log.Info("account made; its password is on standard output", "user", account.FirstUser)
}
