package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/nacos-group/nacos-sdk-go/clients"
	"github.com/nacos-group/nacos-sdk-go/common/constant"
	"github.com/nacos-group/nacos-sdk-go/vo"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	group   = "SIGNED"
	retries = 10 // of a call during an election
)

// overHTTP uses the Go client of the 1.x line, with the right secret key and with a wrong one.
func overHTTP(c *cluster.Cluster, k key) error {
	node, dir := netip.MustParseAddrPort(c.Nodes[0].HTTP), filepath.Join(c.Dir, "go-v1")
	register := func(secret string) error {
		naming, err := clients.NewNamingClient(vo.NacosClientParam{
			ServerConfigs: []constant.ServerConfig{{IpAddr: node.Addr().String(), Port: uint64(node.Port())}},
			ClientConfig: &constant.ClientConfig{AccessKey: k.access, SecretKey: secret, TimeoutMs: 10_000,
				NotLoadCacheAtStart: true, LogDir: dir, CacheDir: dir},
		})
		if err != nil {
			return err
		}
		_, err = naming.RegisterInstance(vo.RegisterInstanceParam{
			Ip: "127.0.0.1", Port: 1, ServiceName: "go-v1", GroupName: group, Weight: 1, Enable: true, Ephemeral: true})
		return err
	}
	var err error
	c.Retry(true, func() bool { err = register(k.secret); return err != nil })
	if err != nil {
		return err
	}
	if register("wrong") == nil {
		return errors.New("a wrong secret key was accepted")
	}
	return nil
}

// overGRPC has an agent write, read and list: clients sign a list differently.
func overGRPC(ctx context.Context, c *cluster.Cluster, k key, kind, command string) error {
	if err := cmp.Or(os.Setenv("AGENT_ACCESS_KEY", k.access), os.Setenv("AGENT_SECRET_KEY", k.secret)); err != nil {
		return err
	}
	a, err := agent.Start(ctx, kind, command, filepath.Join(c.Dir, kind))
	if err != nil {
		return err
	}
	defer a.Kill()
	a.Cluster, a.Retries, a.AwaitConnection = c, retries, true
	client, err := a.Open(ctx, "signer", c.Nodes[0].HTTP, "") // one node, so that it reads what it wrote
	if err != nil {
		return err
	}
	host := agent.Host{IP: "10.9.0.1", Port: 80, Weight: 1, Healthy: true, Ephemeral: true}
	_, errRegister := client.Register(ctx, group, kind, host)
	_, errSubscribe := client.Subscribe(ctx, group, kind)
	hosts, errQuery := client.Query(ctx, group, kind)
	names, _, errList := client.List(ctx, "", group, 1, 100)
	err = errors.Join(errRegister, errSubscribe, errQuery, errList)
	if err == nil && (len(hosts) != 1 || !slices.Contains(names, kind)) {
		err = fmt.Errorf("instances %v, services %v", hosts, names)
	}
	return err
}
