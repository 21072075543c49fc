package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"time"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/server/internal/signingkey"
)

// firstAccount is the administrator that the first start with accounts makes.
const firstAccount = "admin"

// setUpEvery is how often a node looks whether the accounts are set up.
const setUpEvery = 200 * time.Millisecond

// authOptions are those of the node's Authority.
func (n *Node) authOptions() auth.Options {
	return auth.Options{Accounts: n.state.Accounts, TokenTTL: n.opts.AuthTokenTTL, WallClock: n.raft.Now,
		MinPassword: n.opts.AuthMinPasswordLength, Directory: n.authDirectory(), TokenUsed: n.tokens.Used, CatchUp: n.awaitAcknowledged}
}

// awaitAcknowledged blocks until this node has applied every write that was acknowledged before the call.
func (n *Node) awaitAcknowledged(ctx context.Context) error {
	index, err := n.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return n.state.WaitApplied(ctx, index)
}

func (n *Node) signingKey() signingkey.Service {
	own := signingkey.Settings{Auth: n.opts.Auth, TokenTTL: n.authority.TokenTTL(), MaxLevel: n.opts.featureLevel()}
	return signingkey.Service{State: n.state, Cluster: n.raft, Own: own}
}

// setUpAccounts makes the key that signs tokens and the first account, unless the cluster
// has them. Every node tries once it is ready; one of them wins, and prints the password
// to standard output, once, unless it came from a file. It is never logged.
func (n *Node) setUpAccounts(ctx context.Context) error {
	password := cmp.Or(n.firstPassword, rand.Text())
	for len(password) < n.authority.MinPassword() {
		password += rand.Text()[:1]
	}
	hash, err := hashed(ctx, n.authority.Hash, password)
	if err != nil {
		return nil // ctx ended
	}
	first := command.AuthInit{Key: auth.NewKey(), Admin: account.User{Name: firstAccount, Hash: hash}}
	ticker := time.NewTicker(setUpEvery)
	defer ticker.Stop()
	for {
		// Asked only when this node has caught up: before, the accounts may just not be here.
		if n.raft.Ready() == nil {
			if n.state.Accounts().Key == "" {
				// Whatever comes of it shows in the state, now or at a later round: a refusal is
				// another node's success, and what is uncertain is tried again as the same.
				if _, err := n.raft.Propose(ctx, first); err != nil {
					n.log.Debug("accounts are not set up yet", "err", err)
				}
			}
			if accounts := n.state.Accounts(); accounts.Key != "" {
				if accounts.Key == first.Key {
					n.announce(password)
				} else if n.firstPassword != "" {
					n.log.Info("accounts are set up already, so --auth-admin-password-file changes no password")
				}
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// hashed is the hash of a password, asked for again while others who log in leave no turn for
// it. The error is that of ctx, which ended.
func hashed(ctx context.Context, hash func(context.Context, string) (string, error), password string) (string, error) {
	ticker := time.NewTicker(setUpEvery)
	defer ticker.Stop()
	for {
		text, err := hash(ctx, password)
		if err == nil {
			return text, nil
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-ticker.C:
		}
	}
}

// announce prints the first password where its operator looks, and not into the log.
func (n *Node) announce(password string) {
	if n.firstPassword != "" {
		n.log.Info("account made with the password of --auth-admin-password-file", "user", firstAccount)
		return
	}
	to := n.opts.Stdout
	if to == nil {
		to = os.Stdout
	}
	text := fmt.Sprintf("rollcall made the account %s. Its password, shown only this once: %s\n", firstAccount, password)
	if _, err := to.Write([]byte(text)); err != nil {
		n.log.Error("the first password could not be printed; start once without --auth and set another", "err", err)
		return
	}
	n.log.Info("account made; its password is on standard output", "user", firstAccount)
}
