package nodes

import (
	"context"
	"encoding/base64"
	"os"
	"path/filepath"
)

// AdminPassword is that of admin in a cluster that starts with AdminFlag.
const AdminPassword = "a-password-for-tests"

// AdminFlag is the flag of `serve` that gives admin the AdminPassword. It includes LogIn.
func (c *Cluster) AdminFlag() string {
	c.t.Helper()
	file := filepath.Join(c.root, "admin-password")
	if err := os.WriteFile(file, []byte(AdminPassword), 0o600); err != nil {
		c.t.Fatal(err)
	}
	c.LogIn(AdminPassword)
	return "--auth-admin-password-file=" + file
}

// LogIn makes Administer, Backup and Restore send this password of admin, which they need from another host.
// None of them may be under way.
func (c *Cluster) LogIn(password string) {
	c.login = []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("admin:"+password))}
}

// Administer is Native with the credentials of LogIn.
func (n *Node) Administer(ctx context.Context, method, route, body string) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return send(ctx, n.c.client, method, "http://"+n.HTTP+"/api/v1"+route, "application/json", body, n.c.login...)
}
