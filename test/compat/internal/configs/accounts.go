package main

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var (
	firstPassword = regexp.MustCompile(`shown only this once: (\S+)`)
	accessToken   = regexp.MustCompile(`"accessToken":"([^"]+)"`)
)

// accounts is the run against a cluster with --auth.
func (s *suite) accounts(ctx context.Context, c nodes) error {
	n, err := c.Leader()
	if err != nil {
		return err
	}
	admin, token, err := c.logIn(n)
	if err != nil {
		return err
	}
	c.token = token
	// Java shares snapshots between the clients of a process, so no member reads "secret" before the stranger.
	if err := errors.Join(c.awaitService(), c.publish(n, "first", plain), c.publish(n, "secret", plain)); err != nil {
		return err
	}
	members := make([]*client, len(s.sdks))
	err = s.check(ctx, "with an account: publish, read and listen", "", func(ctx context.Context, i int, k sdk) (err error) {
		if members[i], err = open(ctx, k, "member", n, "", admin); err != nil {
			return err
		}
		m := members[i]
		return inTurn(
			func() error { return m.awaitRead(ctx, "first", plain) },
			func() error { return m.listen(ctx) },
			func() error { return c.awaitListeners(len(s.sdks)) },
			func() error { return m.holds(ctx, absent) },
			func() error { return m.Publish(ctx, m.dataID, plain) },
			func() error { return m.follows(ctx, absent, plain) },
		)
	})
	if err != nil {
		return err
	}
	return s.check(ctx, "without one: no read and no publish", "", func(ctx context.Context, i int, k sdk) error {
		stranger, err := open(ctx, k, "stranger", n, "", agent.Account{})
		if err != nil {
			return err
		}
		if content, _ := stranger.Read(ctx, "secret"); content != absent {
			return errors.New("it read a configuration")
		}
		if stranger.Publish(ctx, members[i].dataID, "overwritten") == nil {
			return errors.New("its publish succeeded")
		}
		return errors.Join(members[i].holds(ctx, plain), members[i].reads(ctx, "secret", plain))
	})
}

// logIn waits for the first account.
func (c nodes) logIn(n *cluster.Node) (admin agent.Account, token string, err error) {
	err = cluster.Poll(patience, "no login with the first password", func() bool {
		password := firstPassword.FindStringSubmatch(c.Logs(10_000))
		if password == nil {
			return false
		}
		admin = agent.Account{User: "admin", Password: password[1]}
		login := url.Values{"username": {admin.User}, "password": {admin.Password}}
		_, body, _ := c.fetch(http.MethodPost, "http://"+n.HTTP+"/nacos/v1/auth/login?"+login.Encode())
		if match := accessToken.FindStringSubmatch(body); match != nil {
			token = match[1]
		}
		return token != ""
	})
	return admin, token, err
}
