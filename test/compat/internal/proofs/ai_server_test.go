package proofs

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
)

// startServer runs a real MCP server for as long as the cluster. Any goroutine may call it.
func (s *aiStage) startServer(r *aiReplica) (err error) {
	dir := filepath.Join(s.Dir, fmt.Sprint(r.Name, "-", r.Version, "-", r.host.Port))
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	account := s.account(r.Name)
	words := strings.Fields(r.program.command)
	command := exec.Command(words[0], words[1:]...)
	command.Dir = dir
	command.Env = append(os.Environ(), "HOME="+dir,
		"REGISTRY="+s.Servers(), "REGISTRY_USER="+account.User, "REGISTRY_PASSWORD="+account.Password,
		"MCP_NAME="+r.Name, "MCP_VERSION="+r.Version, "IP="+r.host.IP, fmt.Sprint("PORT=", r.host.Port))
	r.process, err = harness.Start(command, dir+".log")
	s.atEnd(func() { _ = r.process.Kill() })
	return err
}

// aiServersListen returns an error while a real server does not listen yet. It ends the test if one has ended.
func aiServersListen(t *testing.T, replicas []*aiReplica) error {
	for _, r := range replicas {
		if !r.program.server {
			continue
		}
		if !r.process.Running() {
			t.Fatalf("%s at %s has ended; see its log", r.Name, aiAddress(r.host))
		}
		conn, err := net.Dial("tcp", aiAddress(r.host))
		if err != nil {
			return err
		}
		must(t, conn.Close())
	}
	return nil
}
