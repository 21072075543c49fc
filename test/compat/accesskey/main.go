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
	attempts = 30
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

// createKey takes a new name for each attempt: an unknown outcome loses the secret.
func createKey(binary string, c *cluster.Cluster) (k key, err error) {
	err = retry("create a key", func() error {
		password := firstPassword.FindStringSubmatch(c.Logs(logLines))
		if password == nil {
			return fmt.Errorf("no node printed the first password:\n%s", c.Logs(10))
		}
		k.access = fmt.Sprint("sdk-", time.Now().Unix())
		cmd := exec.Command(binary, "tokens", "create", k.access, "public", "rw", "--access-key",
			"--user", "admin", "--addr", c.Servers())
		cmd.Env, cmd.Stderr = []string{"HOME=" + c.Dir, "ROLLCALL_PASSWORD=" + password[1]}, os.Stderr
		secret, err := cmd.Output()
		k.secret = strings.TrimSpace(string(secret))
		return err
	})
	return k, err
}

// retry bears elections and nodes that have not heard of the key yet.
func retry(what string, do func() error) (err error) {
	for range attempts {
		if err = do(); err == nil {
			return nil
		}
		time.Sleep(time.Second)
	}
	return fmt.Errorf("%s: %w", what, err)
}
