package signin

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Proposer commits a command, and waits until this node has applied it.
type Proposer interface {
	Propose(ctx context.Context, c command.Command) (command.Result, error)
}

// Writer is a Proposer that applies what the settings mean for commands about accounts, on all routes alike.
type Writer struct {
	Service *Service
	Next    Proposer
}

// Propose passes every other command on as it is.
func (w Writer) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	envelope := command.Open(c)
	switch c := envelope.Command.(type) {
	case command.UserCreate:
		return w.setPassword(ctx, c, c.User)
	case command.UserUpdate:
		return w.setPassword(ctx, envelope.Holding(c), c.User)
	case command.RoleAdd:
		if c.Binding.Role != account.RoleAdmin { // which this command must not grant
			return w.bind(ctx, c, c.Binding)
		}
	case command.UserDelete:
		return w.Next.Propose(ctx, envelope.Holding(command.UserDelete{Name: w.Service.StoredName(c.Name)}))
	case command.RoleRemove:
		c.Binding.User = w.Service.StoredName(c.Binding.User)
		return w.unbind(ctx, c, c.Binding)
	case command.AdminSet:
		if c.Admin {
			return w.bind(ctx, c, account.RoleBinding{Role: account.RoleAdmin, User: c.User})
		}
		c.User = w.Service.StoredName(c.User)
		return w.unbind(ctx, c, account.RoleBinding{Role: account.RoleAdmin, User: c.User})
	case command.PermissionAdd:
		if role := c.Permission.Role; !w.Service.store.Accounts().RoleExists(role) && w.Service.GroupsByRole()[role] != nil {
			return w.Next.Propose(ctx, command.PermissionAhead(c))
		}
	}
	return w.Next.Propose(ctx, c)
}

// StoredName finds a person from the directory in any spelling, as bind does.
func (s *Service) StoredName(user string) string {
	accounts := s.store.Accounts()
	name, fromDirectory := strings.CutPrefix(user, outside.PrefixLDAP)
	if _, found := accounts.User(user); !found && fromDirectory {
		if p := accounts.PersonOf(account.IssuerLDAP, outside.SubjectOf(name)); p != nil {
			return p.User
		}
	}
	return user
}

// setPassword keeps new local accounts from passing for people, or blocking them.
func (w Writer) setPassword(ctx context.Context, c command.Command, u account.User) (command.Result, error) {
	s := w.Service
	reserved := s.directory != nil && strings.HasPrefix(u.Name, outside.PrefixLDAP) || s.provider != nil && strings.HasPrefix(u.Name, outside.PrefixOIDC)
	if reserved && u.Hash != account.NoPassword && !isLocal(s.store.Accounts(), u.Name) {
		return command.Result{}, registry.Invalid("username", u.Name, "is the name of a company account, which has no password here: bind a role to it instead")
	}
	return w.Next.Propose(ctx, c)
}

// bind also works for a person in the directory who has not logged in yet.
func (w Writer) bind(ctx context.Context, c command.Command, b account.RoleBinding) (command.Result, error) {
	s := w.Service
	name, fromDirectory := strings.CutPrefix(b.User, outside.PrefixLDAP)
	if _, found := s.store.Accounts().User(b.User); found || !fromDirectory || s.directory == nil {
		return w.Next.Propose(ctx, c)
	}
	p, err := s.directory.Find(ctx, name)
	if errors.Is(err, outside.ErrNotProven) {
		return command.Result{}, registry.ErrUserNotFound.Because("no such user, here or in the directory")
	} else if err != nil {
		return command.Result{}, s.logged(apiv1.SourceLDAP, err)
	}
	return w.Next.Propose(ctx, command.PersonSet{Person: s.personOf(s.store.Accounts(), p), Role: b.Role})
}

// unbind fails if the person keeps the role, so that nobody takes it for withdrawn.
func (w Writer) unbind(ctx context.Context, c command.Command, b account.RoleBinding) (command.Result, error) {
	result, err := w.Next.Propose(ctx, c)
	if p := w.Service.store.Accounts().Person(b.User); err == nil && p != nil && slices.Contains(p.Roles, b.Role) {
		refusal := registry.Invalid("username", b.User, "has no binding of "+b.Role+" now, but keeps that role through a group: "+
			"remove the person from the group, then delete this user to end the present logins")
		return result, outside.RoleKept{Refusal: refusal}
	}
	return result, err
}

// BindSubject is the command that binds a role to a subject of the provider, whose account gets the given name if it is new.
func (s *Service) BindSubject(b account.RoleBinding, subject string) (command.Command, error) {
	if s.provider == nil {
		return nil, errNoProvider
	}
	issuer := s.settings.OIDC.Issuer
	if known := s.store.Accounts().PersonOf(issuer, subject); known != nil && known.User != b.User {
		return nil, registry.Invalid("subject", subject, "is the user "+known.User)
	}
	if name, found := strings.CutPrefix(b.User, outside.PrefixOIDC); !found || name == "" {
		return nil, registry.Invalid("username", b.User, "must be like "+outside.PrefixOIDC+"ann for a subject")
	}
	if b.Role == "" { // the command would stand for a login
		return nil, registry.Invalid("role", "", "must not be empty")
	}
	return command.PersonSet{Person: account.Person{User: b.User, Issuer: issuer, Subject: subject, Stamp: rand.Text()}, Role: b.Role}, nil
}
