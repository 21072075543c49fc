package proofs

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// grayReplica is an application on a host of its own. It may be started again after kill.
type grayReplica struct {
	ip   string
	node *cluster.Node
	// server is what the application takes for the node's address.
	server string
	// home keeps the SDK's snapshots through a restart.
	home string
	// holds is what the application has now. It asks no node.
	holds func() string
	kill  func()
}

func newGrayReplica(t *testing.T, ip string, n *cluster.Node) *grayReplica {
	return &grayReplica{ip: ip, node: n, server: startGrayRelay(t, ip, n), home: filepath.Join(newDir(t, ip), "home")}
}

// command makes a Java SDK report the replica's address.
func (r *grayReplica) command(t *testing.T, sdk string) string {
	return strings.ReplaceAll(commandOf(t, sdk), "local.ip=127.0.0.1", "local.ip="+r.ip)
}

// startListener runs an SDK that reads configurations and listens to them. It holds the last content of each.
func (r *grayReplica) startListener(t *testing.T, sdk string, dataIDs ...string) {
	a := startAgent(t, r.ip, r.command(t, sdk), r.home)
	r.kill = a.Kill
	ctx, cancel := context.WithTimeout(t.Context(), 2*grayPatience)
	defer cancel()
	client, err := a.OpenConfigs(ctx, "app", r.server, "prod", agent.Account{User: "orders", Password: password})
	must(t, err)
	var contents []func() string
	for _, dataID := range dataIDs {
		contents = append(contents, grayFollow(ctx, t, client, dataID))
	}
	r.holds = func() (all string) {
		for _, content := range contents {
			all += content()
		}
		return all
	}
}

// grayFollow returns a function that has the content of the last callback, or else of the first read.
func grayFollow(ctx context.Context, t *testing.T, client *agent.Configs, dataID string) func() string {
	// With most SDKs, only a read that succeeds shows that they have connected.
	var first string
	must(t, cluster.Poll(grayPatience, "no read of "+dataID, func() bool {
		first, _ = client.Read(ctx, dataID)
		if first == "" {
			time.Sleep(time.Second)
		}
		return first != ""
	}))
	feed, err := client.Listen(ctx, dataID)
	must(t, err)
	return func() string {
		if lines := feed.Since(0); len(lines) > 0 {
			return lines[len(lines)-1].Content
		}
		return first
	}
}

// startSpring runs the Spring Cloud example, registered as orders. It holds the value of a bean with @RefreshScope.
func (r *grayReplica) startSpring(t *testing.T) {
	command := r.command(t, "spring-cloud")
	free, err := net.Listen("tcp", r.ip+":0")
	must(t, err)
	address := free.Addr().(*net.TCPAddr)
	must(t, free.Close())
	process := startProgram(t, "spring-"+r.ip, strings.Join([]string{
		command,
		"--spring.application.name=orders",
		"--server.address=" + r.ip,
		fmt.Sprint("--server.port=", address.Port),
		"--spring.cloud.nacos.server-addr=" + r.server,
		"--spring.cloud.nacos.username=orders",
		"--spring.cloud.nacos.password=" + password,
		"--spring.cloud.nacos.config.namespace=prod",
		"--spring.cloud.nacos.discovery.namespace=prod",
		"--spring.cloud.nacos.discovery.ip=" + r.ip,
		// The example's own properties would import its configuration too.
		"--spring.config.name=none",
		"--spring.config.import=nacos:orders.yaml?group=" + agent.ConfigGroup + ",nacos:orders-db.yaml?group=SECRETS",
	}, " "), r.home)
	r.kill = func() { _ = process.Kill() }
	web := &http.Client{Timeout: grayPatience, Transport: &http.Transport{DisableKeepAlives: true}}
	r.holds = func() string {
		response, _ := harness.Send(t.Context(), web, http.MethodGet, "http://"+address.String()+"/motto", "")
		return response.Body
	}
	must(t, cluster.Poll(grayPatience, "Spring at "+r.ip+" does not respond", func() bool {
		time.Sleep(time.Second)
		return r.holds() != ""
	}))
}
