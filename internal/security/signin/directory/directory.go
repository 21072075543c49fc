// Package directory proves people against an LDAP directory. Each question has a connection of its own, which is closed
// before the call returns, so a node holds none between logins.
package directory

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/go-ldap/ldap/v3"

	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Directory is safe for concurrent use. Its methods block for the timeout of each server at most. Their errors are
// outside.ErrNotProven, an *outside.Unavailable, or that of the context.
type Directory struct {
	settings Settings
	servers  []server
	first    atomic.Int32 // the server that responded last
}

// Open checks the files of valid settings, and connects to nothing. The files are read again for each connection, so
// they can be replaced without a restart.
func Open(s Settings) (*Directory, error) {
	d := &Directory{settings: s}
	for _, text := range s.URLs {
		server, err := parseServer(text)
		if err != nil {
			return nil, err
		}
		d.servers = append(d.servers, server)
	}
	_, _, err := d.readFiles()
	return d, err
}

func (d *Directory) readFiles() (config *tls.Config, password string, err error) {
	config, err = outside.ReadTLS("ldap-ca-file", d.settings.CAFile)
	if err == nil && d.settings.BindPasswordFile != "" {
		password, err = outside.ReadSecret("ldap-bind-password-file", d.settings.BindPasswordFile)
	}
	return config, password, err
}

// Prove checks a password.
func (d *Directory) Prove(ctx context.Context, name, password string) (p outside.Profile, err error) {
	if password == "" { // LDAP takes that for an anonymous bind, which succeeds
		return p, outside.ErrNotProven
	}
	err = d.ask(ctx, func(s *session) (err error) {
		p, err = s.profile(name, password)
		return err
	})
	return p, err
}

// Find is Prove without a password.
func (d *Directory) Find(ctx context.Context, name string) (p outside.Profile, err error) {
	err = d.ask(ctx, func(s *session) (err error) {
		p, err = s.profile(name, "")
		return err
	})
	return p, err
}

// Check is nil if the server at one index of the settings' URLs lets rollcall find a person and the groups' base.
func (d *Directory) Check(ctx context.Context, server int) error {
	return d.converse(ctx, d.servers[server], (*session).check)
}

// ask tries the servers in turn until one gives a verdict.
func (d *Directory) ask(ctx context.Context, question func(*session) error) error {
	var faults []error
	first := int(d.first.Load())
	for i := range d.servers {
		at := (first + i) % len(d.servers)
		err := d.converse(ctx, d.servers[at], question)
		if err == nil || errors.Is(err, outside.ErrNotProven) {
			d.first.Store(int32(at))
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		faults = append(faults, fmt.Errorf("%s: %w", d.servers[at].url, err))
	}
	return &outside.Unavailable{Source: "the LDAP directory", Cause: errors.Join(faults...)}
}

func (d *Directory) converse(ctx context.Context, to server, question func(*session) error) (err error) {
	config, password, err := d.readFiles()
	if err != nil {
		return err
	}
	config.ServerName = to.host
	ctx, cancel := context.WithTimeout(ctx, d.settings.Timeout)
	defer cancel()
	defer func() {
		if err != nil && !errors.Is(err, outside.ErrNotProven) && ctx.Err() != nil {
			err = fmt.Errorf("no response within %s", d.settings.Timeout)
		}
	}()
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", to.address)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })() // ends whatever waits, TLS handshakes included
	conn, err := d.secure(ctx, socket, to, config)
	if err != nil {
		return err
	}
	defer conn.Close()
	s := &session{Conn: conn, Settings: d.settings, password: password}
	if err := s.bindSearcher(); err != nil {
		return err
	}
	return question(s)
}

func (d *Directory) secure(ctx context.Context, socket net.Conn, to server, config *tls.Config) (*ldap.Conn, error) {
	if to.ldaps {
		secured := tls.Client(socket, config)
		if err := secured.HandshakeContext(ctx); err != nil {
			return nil, fmt.Errorf("TLS: %w", err)
		}
		socket = secured
	}
	conn := ldap.NewConn(socket, to.ldaps)
	conn.Start()
	if !to.ldaps && d.settings.StartTLS {
		if err := conn.StartTLS(config); err != nil {
			conn.Close()
			return nil, fmt.Errorf("StartTLS: %w", err)
		}
	}
	return conn, nil
}
