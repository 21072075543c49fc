package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

// replica is a process that listens, on a host of its own. It may be started again after kill.
type replica struct {
	*host
	start func() error
	// holds is what the application has now. It asks no node.
	holds func() string
	kill  func()
}

// jvmAt makes a Java SDK report an address.
func jvmAt(command, ip string) string {
	return strings.ReplaceAll(command, "local.ip=127.0.0.1", "local.ip="+ip)
}

// plain is an SDK that reads configurations and listens to them. It holds the content of its last callback.
func (s *suite) plain(ctx context.Context, h *host, command string, dataIDs ...string) *replica {
	r := &replica{host: h, kill: func() {}}
	r.start = func() error {
		a, err := agent.Start(ctx, h.ip, jvmAt(command, h.ip), filepath.Join(s.dir, h.ip))
		if err != nil {
			return err
		}
		r.kill = a.Kill
		client, err := a.OpenConfigs(ctx, "app", h.server, namespace, agent.Account{User: "orders", Password: password})
		if err != nil {
			return err
		}
		var held []func() string
		for _, dataID := range dataIDs {
			last, err := follow(ctx, client, dataID)
			if err != nil {
				return err
			}
			held = append(held, last)
		}
		r.holds = func() (all string) {
			for _, last := range held {
				all += last()
			}
			return all
		}
		return nil
	}
	return r
}

func follow(ctx context.Context, client *agent.Configs, dataID string) (last func() string, err error) {
	var first string
	err = cluster.Poll(patience, "no read of "+dataID, func() bool { // only Java says in another way that it has connected
		first, _ = client.Read(ctx, dataID)
		if first == "" {
			time.Sleep(time.Second)
		}
		return first != ""
	})
	if err != nil {
		return nil, err
	}
	feed, err := client.Listen(ctx, dataID)
	return func() string {
		if lines := feed.Since(0); len(lines) > 0 {
			return lines[len(lines)-1].Content
		}
		return first
	}, err
}

// spring is the Spring Cloud example, registered as orders. It holds the value of a bean with @RefreshScope.
func (s *suite) spring(ctx context.Context, h *host) *replica {
	r := &replica{host: h, kill: func() {}}
	web := &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
	var port string
	r.holds = func() string {
		response, _ := harness.Send(ctx, web, http.MethodGet, "http://"+net.JoinHostPort(h.ip, port)+"/motto", "")
		return response.Body
	}
	r.start = func() error {
		free, err := net.Listen("tcp", h.ip+":0")
		if err != nil {
			return err
		}
		_, port, _ = net.SplitHostPort(free.Addr().String())
		_ = free.Close()
		words := append(strings.Fields(jvmAt(s.jvm, h.ip)), "-cp", s.springPath, "example.Greeter", "--spring.application.name=orders",
			"--server.address="+h.ip, "--server.port="+port, "--spring.cloud.nacos.server-addr="+h.server,
			"--spring.cloud.nacos.username=orders", "--spring.cloud.nacos.password="+password,
			"--spring.cloud.nacos.config.namespace="+namespace, "--spring.cloud.nacos.discovery.namespace="+namespace,
			// The example's own properties would import its configuration too.
			"--spring.config.name=none", "--spring.cloud.nacos.discovery.ip="+h.ip,
			"--spring.config.import=nacos:orders.yaml?group="+agent.ConfigGroup+",nacos:orders-db.yaml?group=SECRETS")
		if r.kill, err = background(filepath.Join(s.dir, h.ip), words); err != nil {
			return err
		}
		return cluster.Poll(patience, fmt.Sprintf("Spring at %s does not respond", h.ip), func() bool {
			time.Sleep(time.Second)
			return r.holds() != ""
		})
	}
	return r
}

// background runs a command in a directory that it makes, and keeps its output beside that.
func background(dir string, words []string) (kill func(), err error) {
	kill = func() {}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return kill, err
	}
	log, err := os.Create(dir + ".log")
	if err != nil {
		return kill, err
	}
	defer log.Close()
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return kill, err
	}
	return func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}, nil
}
