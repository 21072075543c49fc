package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	password = "a password for tests"
	ttl      = time.Minute
	// within bounds what needs no wait to have happened, such as a mirror's first copy.
	within = 30 * time.Second
)

// site is a cluster with its applications, which share one JVM.
type site struct {
	*cluster.Cluster
	name, binary string
	// network is the first three bytes of its providers' addresses.
	network string
	other   *site

	java    string
	agent   *agent.Agent
	clients map[string]*agent.Client
}

func newSite(binary, dir, name, network string) (*site, error) {
	s := &site{name: name, binary: binary, network: network, clients: map[string]*agent.Client{}}
	dir = filepath.Join(dir, name)
	err := os.Mkdir(dir, 0o700)
	if err != nil {
		return nil, err
	}
	s.Cluster, err = cluster.New(binary, dir)
	if err != nil {
		return nil, err
	}
	s.Flags = []string{"--auth", "--auth-admin-password-file", s.path("password"), "--links-file", s.path("links.yaml")}
	return s, errors.Join(s.write("password", password), s.write("token", "none-yet"))
}

func (s *site) close() {
	if s.agent != nil {
		s.agent.Kill()
	}
	s.Close()
}

func (s *site) path(name string) string { return filepath.Join(s.Dir, name) }

// write replaces a file at once, since running nodes read it.
func (s *site) write(name, content string) error {
	if err := os.WriteFile(s.path("next"), []byte(content), 0o600); err != nil {
		return err
	}
	return os.Rename(s.path("next"), s.path(name))
}

// mirrorOf is the local copy of a namespace of the other site.
func (s *site) mirrorOf(namespace string) string {
	if namespace == "public" {
		return s.other.name
	}
	return s.other.name + "-" + namespace
}

func (s *site) writeLinks(mirrored, lent []string) error {
	var pairs []string
	for _, id := range mirrored {
		pairs = append(pairs, fmt.Sprintf("{from: %s, to: %s}", id, s.mirrorOf(id)))
	}
	const form = "links:\n- name: east-west\n  servers: [http://%s]\n  token-file: %s\n  mirror: [%s]\n  lend: [%s]\n  ttl: %s\n"
	servers := strings.ReplaceAll(s.other.Servers(), ",", ", http://")
	return s.write("links.yaml", fmt.Sprintf(form, servers, s.path("token"), strings.Join(pairs, ", "), strings.Join(lent, ", "), ttl))
}

// issueToken lets the other site read some namespaces and their mirrors.
func (s *site) issueToken(name string, namespaces ...string) error {
	var readable []string
	for _, id := range namespaces {
		readable = append(readable, id, s.mirrorOf(id))
	}
	r := s.exec("tokens create " + name + " " + strings.Join(readable, ",") + " r --ttl 365d")
	return errors.Join(r.is(0), s.other.write("token", r.stdout))
}

// result is the end of a command.
type result struct {
	line, stdout, stderr string
	code                 int
}

func (r result) is(code int) error {
	if r.code != code {
		return fmt.Errorf("rollcall %s exits with %d, not %d:\n%s%s", r.line, r.code, code, r.stdout, r.stderr)
	}
	return nil
}

// exec runs a command with the site's saved login.
func (s *site) exec(line string, env ...string) result {
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(s.binary, strings.Fields(line)...)
	cmd.Env = append(env, "HOME="+s.Dir)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(&stderr, err)
	}
	return result{line + " (in " + s.name + ")", stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

func (s *site) must(line string) error { return s.exec(line).is(0) }

// until repeats a command that may be too early.
func (s *site) until(line string, env ...string) error {
	var last result
	_ = cluster.Poll(within, line, func() bool { // last has the cause
		last = s.exec(line, env...)
		if last.code != 0 {
			time.Sleep(time.Second)
		}
		return last.code == 0
	})
	return last.is(0)
}

func (s *site) start(ctx context.Context) (err error) {
	s.agent, err = agent.Start(ctx, s.name, s.java, s.path("java"))
	if err != nil {
		return err
	}
	s.agent.AwaitConnection = true
	if err := s.StartAll(); err != nil {
		return err
	}
	return s.until("login "+s.name+" --user admin --addr "+s.Servers(), "ROLLCALL_PASSWORD="+password)
}
