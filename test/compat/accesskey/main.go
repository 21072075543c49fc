// Command accesskey checks that a cluster with accounts accepts the AK/SK signatures of unmodified
// Nacos clients, and refuses those of a wrong secret key.
//
//	accesskey ROLLCALL [KIND=AGENT-COMMAND]...
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	patience = time.Minute
	logLines = 10_000
)

// key is an access key with its secret key.
type key struct{ access, secret string }

func main() {
	if len(os.Args) < 2 {
		fmt.Println("usage: accesskey ROLLCALL [KIND=AGENT-COMMAND]...")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		fmt.Println("FAIL ", err)
		os.Exit(1)
	}
}

func run(binary string, agents []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "rollcall-accesskey-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := cluster.New(binary, dir)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := cmp.Or(os.Setenv("ROLLCALL_AUTH", "true"), c.StartAll()); err != nil {
		return err
	}
	k, err := createKey(binary, c)
	if err != nil {
		return err
	}
	c.Settle()
	err = report("go-v1", overHTTP(c, k))
	for _, program := range agents {
		kind, command, _ := strings.Cut(program, "=")
		err = cmp.Or(err, report(kind, overGRPC(ctx, c, k, kind, command)))
	}
	return err
}

func report(kind string, err error) error {
	if err != nil {
		return fmt.Errorf("%-7s %w", kind, err)
	}
	fmt.Printf("ok    %-7s signs with an access key\n", kind)
	return nil
}

var firstPassword = regexp.MustCompile(`shown only this once: (\S+)`)

// createKey returns once every node knows the key.
func createKey(binary string, c *cluster.Cluster) (key, error) {
	var password []string
	err := cluster.Poll(patience, "no node printed the first password", func() bool {
		password = firstPassword.FindStringSubmatch(c.Logs(logLines))
		return password != nil
	})
	if err != nil {
		return key{}, err
	}
	leader, err := c.Leader() // which has applied the administrator's account
	if err != nil {
		return key{}, err
	}
	rollcall := func(args ...string) (string, error) {
		cmd := exec.Command(binary, append(args, "--user", "admin", "--addr", leader.HTTP)...)
		cmd.Env, cmd.Stderr = []string{"HOME=" + c.Dir, "ROLLCALL_PASSWORD=" + password[1], "ROLLCALL_TIMEOUT=1m"}, os.Stderr
		out, err := cmd.Output()
		return strings.TrimSpace(string(out)), err
	}
	if c.Token, err = rollcall("tokens", "create", "test", "public", "r"); err != nil {
		return key{}, fmt.Errorf("create a token: %w", err)
	}
	k := key{access: "sdk-key"}
	if k.secret, err = rollcall("tokens", "create", k.access, "public", "rw", "--access-key"); err != nil {
		return k, fmt.Errorf("create a key: %w", err)
	}
	for _, n := range c.Nodes {
		err = cmp.Or(err, cluster.Poll(patience, n.ID+" does not catch up", func() bool { return n.CatchUp() == nil }))
	}
	return k, err
}
