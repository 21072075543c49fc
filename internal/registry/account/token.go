package account

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

// Limits of API tokens. The name is counted in bytes.
const (
	MaxTokens          = 10_000
	MaxTokenName       = 64
	MaxTokenNamespaces = 32

	verifierLen    = 64
	tokenNameChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
)

// AllNamespaces, among the namespaces of a token, stands for every namespace.
const AllNamespaces = "*"

// APIToken is the credential of a machine. It belongs to no user and is never an administrator.
// A value is immutable.
type APIToken struct {
	Name string
	// Signs marks an access key: its holder sends signatures, never the secret.
	Signs bool
	// Verifier is, in hex, the SHA-256 of a bearer secret or the salt of an access key's secret.
	Verifier string
	// Namespaces are where it may act; Action is `r`, `w` or `rw`.
	Namespaces []string
	Action     string
	// Created and Expires are milliseconds since 1970.
	Created, Expires int64
	// ConfigAction is Action for configurations, empty for no access. With it Action may be empty.
	ConfigAction string
}

// Compare orders tokens by name.
func (t *APIToken) Compare(o *APIToken) int { return strings.Compare(t.Name, o.Name) }

// Clone returns a copy that shares no memory with t.
func (t *APIToken) Clone() *APIToken {
	c := *t
	c.Name, c.Verifier, c.Action = strings.Clone(t.Name), strings.Clone(t.Verifier), strings.Clone(t.Action)
	c.Namespaces, c.ConfigAction = nil, strings.Clone(t.ConfigAction)
	for _, id := range t.Namespaces {
		c.Namespaces = append(c.Namespaces, strings.Clone(id))
	}
	return &c
}

// Validate returns an ErrInvalid for the first bad field.
func (t *APIToken) Validate() error {
	switch {
	case t.Name == "" || len(t.Name) > MaxTokenName || strings.Trim(t.Name, tokenNameChars) != "":
		return registry.Invalid("name", t.Name, fmt.Sprintf("must have 1 to %d letters, digits or . _ -", MaxTokenName))
	case len(t.Verifier) != verifierLen:
		return registry.Invalid("verifier", "", fmt.Sprintf("must have %d bytes", verifierLen))
	case t.Expires <= t.Created:
		return registry.Invalid("expires", fmt.Sprint(t.Expires), "must be after the creation")
	}
	if t.ConfigAction == "" {
		return cmp.Or(validateAction(t.Action), validateNamespaces(t.Namespaces))
	}
	if validateAction(t.ConfigAction) != nil {
		return registry.Invalid("configAction", t.ConfigAction, "must be r, w or rw")
	}
	return cmp.Or(validateAction(cmp.Or(t.Action, t.ConfigAction)), validateNamespaces(t.Namespaces))
}

func validateNamespaces(ids []string) error {
	if len(ids) == 0 || len(ids) > MaxTokenNamespaces {
		return registry.Invalid("namespaces", strings.Join(ids, ","),
			fmt.Sprintf("must list 1 to %d namespaces", MaxTokenNamespaces))
	}
	for _, id := range ids {
		if id != AllNamespaces && strings.Contains(id, AllNamespaces) {
			return registry.Invalid("namespaces", id, "must be a whole id, or * alone")
		}
		if err := validateWord("namespaces", id, registry.MaxNamespace); err != nil {
			return err
		}
	}
	return nil
}

// Token returns the API token of a name, nil when there is none.
func (a *Accounts) Token(name string) *APIToken {
	byName := func(t *APIToken, name string) int { return strings.Compare(t.Name, name) }
	if i, found := slices.BinarySearchFunc(a.Tokens, name, byName); found {
		return a.Tokens[i]
	}
	return nil
}

// AddToken returns a with a copy of t. A name that is taken is an ErrInvalid.
func (a *Accounts) AddToken(t *APIToken) (*Accounts, error) {
	if err := t.Validate(); err != nil {
		return a, err
	}
	if a.Token(t.Name) != nil {
		return a, registry.Invalid("name", t.Name, "is taken: revoke that token or choose another name").Caused(registry.CauseTokenExists)
	}
	if len(a.Tokens) >= MaxTokens {
		return a, full("name", t.Name, "API tokens", MaxTokens)
	}
	next := *a
	next.Tokens = with(a.Tokens, t.Clone())
	return &next, nil
}

// DropToken returns a without an API token; a itself when there is no such token.
func (a *Accounts) DropToken(name string) *Accounts {
	t := a.Token(name)
	if t == nil {
		return a
	}
	next := *a
	next.Tokens = without(a.Tokens, t)
	next.Keys.Secrets = without(a.Keys.Secrets, keyring.Secret{Name: name})
	return &next
}
