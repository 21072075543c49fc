package server

import (
	"fmt"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// AdminPassword reads AuthAdminPasswordFile, and is empty without one. Errors show nothing of the content.
func (o Options) AdminPassword() (string, error) {
	const flag = "auth-admin-password-file"
	path, minLength := o.AuthAdminPasswordFile, o.AuthMinPasswordLength
	if path == "" {
		return "", nil
	}
	password, err := outside.ReadSecret(flag, path)
	switch {
	case err != nil:
		return "", err
	case password != input.Word(password): // its owner would type it without them, and be locked out
		return "", fmt.Errorf("--%s: the password in %s has spaces or quotes at its ends; remove them", flag, path)
	case utf8.RuneCountInString(password) < minLength:
		return "", fmt.Errorf("--%s: the password in %s has fewer than the %d characters of --auth-min-password-length", flag, path, minLength)
	}
	if err := auth.CheckPassword("password", password); err != nil {
		return "", fmt.Errorf("--%s: %s: %w", flag, path, err)
	}
	return password, nil
}
