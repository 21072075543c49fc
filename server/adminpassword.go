package server

import (
	"fmt"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// AdminPassword reads AuthAdminPasswordFile, and is empty without one. Errors show nothing of the content.
// Only a new data directory is refused for a short password: a cluster that has accounts ignores the file, and must outlast a
// higher minimum.
func (o Options) AdminPassword() (string, error) {
	const flag = "auth-admin-password-file"
	path, minLength := o.AuthAdminPasswordFile, o.AuthMinPasswordLength
	if path == "" {
		return "", nil
	}
	password, err := outside.ReadSecret(flag, path)
	if err != nil {
		return "", err
	}
	if err := input.CheckPasswordEnds(password); err != nil {
		return "", fmt.Errorf("--%s: the password in %s %w", flag, path, err)
	}
	if utf8.RuneCountInString(password) < minLength && isNewDirectory(o.DataDir) {
		return "", fmt.Errorf("--%s: the password in %s has fewer than the %d characters of --auth-min-password-length; "+
			"write a longer one there, which changes no password in a cluster that has accounts", flag, path, minLength)
	}
	if err := auth.CheckPassword("password", password); err != nil {
		return "", fmt.Errorf("--%s: %s: %w", flag, path, err)
	}
	return password, nil
}

// isNewDirectory is false for a damaged identity, which the start reports.
func isNewDirectory(dir string) bool {
	id, _, err := identity.Load(dir)
	return err == nil && !id.Started && id.Cluster == ""
}
