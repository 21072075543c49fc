package state

import (
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// Read reads and checks a whole snapshot file. texts are those that the state shares. The
// error says what is wrong with the file.
func Read(from io.Reader) (s *State, texts intern.Table, err error) {
	b, err := readSnapshot(from)
	if err != nil {
		return nil, texts, err
	}
	return b.state, b.texts, nil
}

func readSnapshot(from io.Reader) (*builder, error) {
	r, header, err := snapshot.NewReader(from)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b := newBuilder(header)
	for {
		kind, content, err := r.Frame()
		if err != nil {
			return nil, fmt.Errorf("after record %d: %w", b.records, err)
		}
		switch kind {
		case snapshot.FrameBlock:
			if err := b.block(content); err != nil {
				return nil, err
			}
		case snapshot.FrameTrailer:
			trailer, err := codec.DecodeSnapshotTrailer(content)
			if err != nil {
				return nil, err
			}
			if err := b.finish(trailer); err != nil {
				return nil, err
			}
			return b, r.AtEnd()
		default:
			return nil, fmt.Errorf("after record %d: frame of type %q", b.records, kind)
		}
	}
}

// account takes one record of the accounts from a snapshot.
func (b *builder) account(r codec.Record) (err error) {
	a := &b.accounts
	switch r.Kind {
	case codec.RecordUser:
		a.Users, err = ascending(a.Users, r.User.Clone(), account.ValidateUser(r.User))
	case codec.RecordBinding:
		a.Bindings, err = ascending(a.Bindings, r.Binding.Clone(), nil)
		if _, found := a.User(r.Binding.User); err == nil && !found {
			err = fmt.Errorf("role %q belongs to user %q, who is not there", r.Binding.Role, r.Binding.User)
		}
	case codec.RecordPermission:
		a.Permissions, err = ascending(a.Permissions, r.Permission.Clone(), account.ValidatePermission(r.Permission))
		if err == nil && command.LevelOf(command.PermissionAdd{Permission: r.Permission}) > max(b.header.Level, 1) {
			err = fmt.Errorf("the action %s at feature level %d", r.Permission.Action, b.header.Level)
		}
	case codec.RecordAuthKey:
		if a.Key != "" {
			return fmt.Errorf("the key of tokens is there twice")
		}
		a.Key, err = strings.Clone(r.AuthKey), account.ValidateAuthKey(r.AuthKey)
	case codec.RecordKeyRing:
		err = rotation.Validate(r.KeyRing, a)
		a.Keys = r.KeyRing.Clone()
	case codec.RecordAPIToken:
		a.Tokens, err = ascending(a.Tokens, r.APIToken.Clone(), r.APIToken.Validate())
	case codec.RecordLogouts:
		r.Logouts.User = strings.Clone(r.Logouts.User)
		a.Logouts, err = ascending(a.Logouts, r.Logouts, a.ValidateLogouts(r.Logouts))
	case codec.RecordPerson:
		a.People, err = ascending(a.People, r.Person.Clone(), r.Person.Validate())
		if u, _ := a.User(r.Person.User); err == nil && u.Hash != account.NoPassword {
			err = fmt.Errorf("outside identity of user %q, who is not there or has a password", r.Person.User)
		}
	default:
		err = noPlaceFor(r.Kind)
	}
	return err
}

// ascending adds a value to a sorted list, behind all that are there.
func ascending[T interface{ Compare(T) int }](list []T, v T, invalid error) ([]T, error) {
	if invalid != nil {
		return list, invalid
	}
	if n := len(list); n > 0 && list[n-1].Compare(v) >= 0 {
		return list, fmt.Errorf("records of accounts are not in ascending order")
	}
	return append(list, v), nil
}
