package directory

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

const (
	memberOf     = "memberOf"
	noAttributes = "1.1" // RFC 4511
)

// refusedBinds are the results by which servers refuse a wrong password or a locked, disabled or expired account.
var refusedBinds = []uint16{ldap.LDAPResultInvalidCredentials, ldap.LDAPResultInappropriateAuthentication,
	ldap.LDAPResultConstraintViolation, ldap.LDAPResultUnwillingToPerform, ldap.LDAPResultInsufficientAccessRights}

// session is a connection to one server.
type session struct {
	*ldap.Conn
	Settings
	password string          // of BindDN
	mapped   outside.Mapping // Roles, keyed
}

func (s *session) bindSearcher() error {
	_, err := s.SimpleBind(&ldap.SimpleBindRequest{Username: s.BindDN, Password: s.password, AllowEmptyPassword: s.BindDN == ""})
	if err != nil {
		return fmt.Errorf("bind as --ldap-bind-dn %q: %w%s", s.BindDN, err, outside.SecretHint(s.password))
	}
	return nil
}

// search takes the entries up to a limit of the caller's own, but never a list that the server has cut short.
func (s *session) search(base string, scope int, filter string, limit int, attributes ...string) ([]*ldap.Entry, error) {
	found, err := s.Search(ldap.NewSearchRequest(base, scope, ldap.NeverDerefAliases, limit, 0, false, filter, attributes, nil))
	if err != nil && (limit == 0 || found == nil || len(found.Entries) < limit || !ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded)) {
		return nil, fmt.Errorf("search below %s: %w", base, err)
	}
	return found.Entries, nil
}

// profile finds a person, and checks the password unless that is empty.
func (s *session) profile(name, password string) (p outside.Profile, err error) {
	entries, err := s.search(s.UserBase, ldap.ScopeWholeSubtree, s.userFilter(name), 2, s.UserAttribute, memberOf)
	switch {
	case err != nil:
		return p, err
	case len(entries) == 0:
		return p, fmt.Errorf("%w: nothing below %s matches %s", outside.ErrNotProven, s.UserBase, s.userFilter(name))
	case len(entries) > 1:
		return p, fmt.Errorf("%w: both %s and %s have this name", outside.ErrNotProven, entries[0].DN, entries[1].DN)
	}
	entry := entries[0]
	if name, err = s.nameOf(entry, name); err != nil {
		return p, err
	}
	if password != "" {
		if err := s.Bind(entry.DN, password); ldap.IsErrorAnyOf(err, refusedBinds...) {
			return p, outside.ErrNotProven
		} else if err != nil {
			return p, fmt.Errorf("bind as a person: %w", err)
		}
	}
	p = outside.Profile{Issuer: account.IssuerLDAP, Subject: outside.SubjectOf(name), Name: name, Entry: entry.DN}
	p.Aliases = slices.DeleteFunc(slices.Clone(entry.GetEqualFoldAttributeValues(s.UserAttribute)), func(other string) bool { return other == name })
	p.Groups, err = s.groupsOf(entry, name)
	return p, err
}

// nameOf is the entry's own spelling of the name. A server also matches other spellings, such as one with spaces around it,
// and each would otherwise be an account of its own.
func (s *session) nameOf(entry *ldap.Entry, typed string) (string, error) {
	names := entry.GetEqualFoldAttributeValues(s.UserAttribute)
	if i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, typed) }); i >= 0 {
		return names[i], nil
	}
	if len(names) != 1 {
		return "", fmt.Errorf("%w: %s has no single readable %s", outside.ErrNotProven, entry.DN, s.UserAttribute)
	}
	return names[0], nil
}

func (s *session) memberOf(entry *ldap.Entry) (groups []outside.Group) {
	for _, dn := range entry.GetEqualFoldAttributeValues(memberOf) {
		groups = append(groups, group(dn, s.GroupBase))
	}
	return groups
}

func (s *session) groupsOf(entry *ldap.Entry, name string) (groups []outside.Group, err error) {
	if s.GroupFilter == "" {
		return s.memberOf(entry), nil
	}
	if err := s.bindSearcher(); err != nil { // the person may not be allowed to read groups
		return nil, err
	}
	entries, err := s.search(s.GroupBase, ldap.ScopeWholeSubtree, s.groupFilter(entry.DN, name), 0, noAttributes)
	for _, e := range entries {
		groups = append(groups, group(e.DN, s.GroupBase))
	}
	return groups, err
}

func (s *session) check() error {
	filter := s.peopleFilter("")
	people, err := s.search(s.UserBase, ldap.ScopeWholeSubtree, filter, 1, noAttributes)
	if err != nil {
		return err
	} else if len(people) == 0 {
		return errors.New("nothing below " + s.UserBase + " matches " + filter)
	}
	if s.GroupBase != "" {
		_, err = s.search(s.GroupBase, ldap.ScopeBaseObject, "(objectClass=*)", 1, noAttributes)
	}
	return err
}
