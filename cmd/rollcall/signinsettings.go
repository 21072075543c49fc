package main

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/security/signin"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
	"github.com/rollcall-io/rollcall/server"
)

func addLDAPFlags(f *pflag.FlagSet, o *server.Options) {
	s := &o.LDAP
	f.StringSliceVar(&s.URLs, "ldap-url", s.URLs, "ldaps:// or ldap:// `addresses` of the directory's servers, comma separated; off when empty")
	f.BoolVar(&s.StartTLS, "ldap-start-tls", s.StartTLS, "protect ldap:// with StartTLS; with false, passwords travel as plain text")
	f.StringVar(&s.CAFile, "ldap-ca-file", s.CAFile, "PEM `file` with the CA of the directory's certificates (default: the system's)")
	f.BoolVar(&s.RSAKeyExchange, "ldap-rsa-key-exchange", s.RSAKeyExchange, "also offer the directory TLS 1.2 with RSA key exchange, which has no forward secrecy")
	f.StringVar(&s.BindDN, "ldap-bind-dn", s.BindDN, "`DN` of the account that searches the directory; anonymous when empty")
	f.StringVar(&s.BindPasswordFile, "ldap-bind-password-file", s.BindPasswordFile, "`file` with its password")
	f.StringVar(&s.UserBase, "ldap-user-base", s.UserBase, "`DN` below which people are searched")
	f.StringVar(&s.UserAttribute, "ldap-user-attribute", s.UserAttribute, "`attribute` with the login name; sAMAccountName for Active Directory")
	f.StringVar(&s.UserFilter, "ldap-user-filter", s.UserFilter, "`filter` that a person's entry must also meet, such as (objectClass=person)")
	f.StringVar(&s.GroupBase, "ldap-group-base", s.GroupBase, "`DN` below which groups are searched, and may be named without their DN")
	f.StringVar(&s.GroupFilter, "ldap-group-filter", s.GroupFilter, "`filter` that finds a person's groups, such as (member={dn}); memberOf is read when empty")
	f.DurationVar(&s.Timeout, "ldap-timeout", s.Timeout, "how long a login waits for one server of the directory")
	f.Var(roleMapping{&s.Roles}, "ldap-roles", "`mapping` of the directory's groups to roles, such as {developers: dev, sre: [dev, ops]}")
}

func addOIDCFlags(f *pflag.FlagSet, o *server.Options) {
	s := &o.OIDC
	f.StringVar(&s.Issuer, "oidc-issuer", s.Issuer, "issuer `URL` of the OpenID Connect provider; off when empty")
	f.StringVar(&s.ClientID, "oidc-client-id", s.ClientID, "`id` under which the provider knows rollcall")
	f.StringVar(&s.ClientSecretFile, "oidc-client-secret-file", s.ClientSecretFile, "`file` with the client's secret; a public client has none")
	f.StringVar(&s.CAFile, "oidc-ca-file", s.CAFile, "PEM `file` with the CA of the provider's certificate (default: the system's)")
	f.StringVar(&s.Name, "oidc-name", s.Name, "`name` of the provider on the console's login page")
	f.StringSliceVar(&s.Scopes, "oidc-scopes", s.Scopes, "`scopes` to ask for beside openid, comma separated; some providers need groups")
	f.StringVar(&s.NameClaim, "oidc-name-claim", s.NameClaim, "`claim` that names a new account")
	f.StringVar(&s.GroupsClaim, "oidc-groups-claim", s.GroupsClaim, "`claim` with a person's groups, or a path such as realm_access.roles")
	f.BoolVar(&s.SkipUserInfo, "oidc-skip-userinfo", s.SkipUserInfo, "take names and groups from the ID token alone, and never ask the UserInfo endpoint")
	f.Var(roleMapping{&s.Roles}, "oidc-roles", "`mapping` of the provider's groups to roles, such as {developers: dev, sre: [dev, ops]}")
}

// roleMapping is a structured setting. A flag or a variable holds the same YAML as text.
type roleMapping struct{ roles *outside.Mapping }

func (roleMapping) Type() string { return "mapping" }

func (m roleMapping) String() string {
	if len(*m.roles) == 0 {
		return ""
	}
	text, _ := json.Marshal(m.roles) // never fails: lists of texts
	return string(text)
}

func (m roleMapping) Set(text string) error {
	document, err := yamldoc.Parse([]byte(input.Word(text)))
	if err != nil {
		return err
	}
	return m.SetYAML(document)
}

func (m roleMapping) SetYAML(v yamldoc.Value) error {
	fields, err := v.Fields()
	if err != nil {
		return fmt.Errorf("line %d: must map each group to its roles, as in {developers: dev, sre: [dev, ops]}: %w", v.Line(), err)
	}
	*m.roles = outside.Mapping{}
	for _, f := range fields {
		text, err := settingText(f.Value)
		roles := input.List(text)
		if err == nil && len(roles) == 0 {
			err = errors.New("has no role; in braces, a DN needs quotes")
		}
		if err != nil {
			return fmt.Errorf("line %d: group %.200q: %w", f.Line, f.Key, err)
		}
		group := input.Trim(f.Key)
		(*m.roles)[group] = append((*m.roles)[group], roles...)
	}
	return nil
}

// checkSignInFiles reads the files that a start would read.
func checkSignInFiles(o server.Options) error {
	_, err := signin.Open(signin.Settings{LDAP: o.LDAP, OIDC: o.OIDC}, nil, nil)
	return err
}

func signInWarnings(o server.Options) (warnings []string) {
	for _, warning := range o.LDAP.Roles.Warnings() {
		warnings = append(warnings, "--ldap-roles: "+warning)
	}
	for _, warning := range o.OIDC.Roles.Warnings() {
		warnings = append(warnings, "--oidc-roles: "+warning)
	}
	return warnings
}
