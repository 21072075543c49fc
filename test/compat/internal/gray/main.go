// Command gray runs the guide's gray release under unmodified SDKs and Spring applications, and judges by what
// they hold. test/compat/README.md lists the checks.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	// patience bounds each wait. No check is about speed.
	patience = 3 * time.Minute
	// pause lies between two steps, and gives a text that is on its way the time to arrive where it must not.
	pause = 5 * time.Second

	namespace = "prod"
	// password is that of all accounts.
	password = "a-secret-for-tests"
)

type suite struct {
	binary, dir string
	// jvm is a command without its class path; the other two are class paths.
	jvm, agentPath, springPath string
	*cluster.Cluster
}

func main() {
	s := &suite{}
	flag.StringVar(&s.binary, "rollcall", "", "the rollcall `binary`")
	flag.StringVar(&s.jvm, "jvm", "", "the `command` that starts a JVM")
	flag.StringVar(&s.agentPath, "agent", "", "the class `path` of the Java agent")
	flag.StringVar(&s.springPath, "spring", "", "the class `path` of the Spring Cloud example")
	only := flag.String("only", "", "run only this `part`: pipeline or sdks")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := s.run(ctx, *only, flag.Args()); err != nil {
		fmt.Printf("FAIL  %v\n--- logs are in %s\n", err, s.dir)
		os.Exit(1)
	}
	_ = os.RemoveAll(s.dir)
}

func (s *suite) run(ctx context.Context, only string, sdks []string) (err error) {
	if only != "" && only != "pipeline" && only != "sdks" {
		return fmt.Errorf("-only %s: must be pipeline or sdks", only)
	}
	if s.dir, err = os.MkdirTemp("", "rollcall-gray-"); err != nil {
		return err
	}
	if s.Cluster, err = cluster.New(s.binary, s.dir); err != nil {
		return err
	}
	defer s.Close()
	if err := s.prepare(ctx); err != nil {
		return err
	}
	if only != "sdks" {
		err = s.pipeline(ctx)
	}
	if only != "pipeline" {
		err = errors.Join(err, s.eachSDK(ctx, sdks))
	}
	return err
}

// prepare starts the nodes, and makes the guide's accounts and its group of passwords.
func (s *suite) prepare(ctx context.Context) error {
	file := filepath.Join(s.dir, "password")
	if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
		return err
	}
	s.Flags = []string{"--election-timeout", "3s", "--auth", "--auth-admin-password-file", file}
	if err := s.StartAll(); err != nil {
		return err
	}
	err := cluster.Poll(patience, "the cluster takes no configuration", func() bool {
		code, _ := s.exec(ctx, "admin", "db:\n  password: "+dbPassword+"\n", "configs set SECRETS/orders-db.yaml -f - -n prod")
		return code == 0
	})
	for _, line := range []string{
		"accounts create orders", "accounts bind orders shop", "accounts grant shop prod:*:naming/* rw",
		"accounts grant shop prod:COMPAT:config/* r", "accounts grant shop prod:SECRETS:config/orders-* r",
		"accounts create alice", "accounts bind alice developers", "accounts grant developers prod:COMPAT:config/* rw",
		"accounts grant developers prod:*:naming/* r",
	} {
		if err == nil {
			_, err = s.expect(ctx, 0, "admin", password, line)
		}
	}
	return err
}

// exec runs a command line as a user, and returns its exit code and both streams.
func (s *suite) exec(ctx context.Context, user, input, line string) (code int, output string) {
	cmd := exec.CommandContext(ctx, s.binary, strings.Fields(line)...)
	cmd.Env = []string{"HOME=" + s.dir, "ROLLCALL_ADDR=" + s.Servers(), "ROLLCALL_USER=" + user, "ROLLCALL_PASSWORD=" + password}
	cmd.Stdin = strings.NewReader(input)
	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return -1, err.Error()
	}
	return cmd.ProcessState.ExitCode(), string(printed)
}

// expect fails unless a command exits with that code and prints all parts.
func (s *suite) expect(ctx context.Context, want int, user, input, line string, parts ...string) (string, error) {
	code, output := s.exec(ctx, user, input, line)
	complete := true
	for _, part := range parts {
		complete = complete && strings.Contains(output, part)
	}
	if code != want || !complete {
		return output, fmt.Errorf("rollcall %s: exit code %d, want %d and %q:\n%s", line, code, want, parts, output)
	}
	return output, nil
}

// awaitListeners waits until that many listeners of a configuration are current.
func (s *suite) awaitListeners(ctx context.Context, name string, n int) error {
	var output string
	err := cluster.Poll(patience, fmt.Sprintf("%s does not have %d listeners", name, n), func() bool {
		time.Sleep(time.Second)
		_, output = s.exec(ctx, "alice", "", "configs listeners -n prod "+name)
		return strings.Contains(output, fmt.Sprintf("\n%d of %[1]d listener", n))
	})
	if err != nil {
		return fmt.Errorf("%w:\n%s", err, output)
	}
	return nil
}
