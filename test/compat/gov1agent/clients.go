package main

import (
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	sdk "github.com/nacos-group/nacos-sdk-go/clients"
	"github.com/nacos-group/nacos-sdk-go/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/common/constant"
	"github.com/nacos-group/nacos-sdk-go/vo"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// callTimeout bounds one request of the SDK, in milliseconds.
const callTimeout = 10_000

// clients has the SDK's clients of this process. Its methods may be called at once.
type clients struct {
	byName sync.Map
}

// do carries one request out; it blocks as long as the SDK does.
func (c *clients) do(r agent.Request) (agent.Line, error) {
	if r.Do == "open" || r.Do == "config-open" {
		return agent.Line{}, c.open(r)
	}
	client, _ := c.byName.Load(r.Client)
	switch client := client.(type) {
	case naming_client.INamingClient:
		return callNaming(client, r)
	case config_client.IConfigClient:
		return callConfigs(client, r)
	}
	return agent.Line{}, fmt.Errorf("no client %q", r.Client)
}

func (c *clients) open(r agent.Request) error {
	params, err := clientParams(r)
	if err != nil {
		return err
	}
	var client any
	if r.Do == "open" {
		client, err = sdk.NewNamingClient(params)
	} else {
		client, err = sdk.NewConfigClient(params)
	}
	if err != nil {
		return err
	}
	c.byName.Store(r.Client, client)
	return nil
}

func clientParams(r agent.Request) (vo.NacosClientParam, error) {
	var servers []constant.ServerConfig
	for server := range strings.SplitSeq(r.Servers, ",") {
		host, text, err := net.SplitHostPort(server)
		if err != nil {
			return vo.NacosClientParam{}, err
		}
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return vo.NacosClientParam{}, err
		}
		servers = append(servers, *constant.NewServerConfig(host, port))
	}
	return vo.NacosClientParam{ServerConfigs: servers, ClientConfig: &constant.ClientConfig{
		NamespaceId: r.Namespace, Username: r.User, Password: r.Password, TimeoutMs: callTimeout, NotLoadCacheAtStart: true,
		CacheDir: filepath.Join("cache", r.Client), LogDir: "log", LogLevel: "warn",
	}}, nil
}

func callNaming(c naming_client.INamingClient, r agent.Request) (agent.Line, error) {
	switch r.Do {
	case "register":
		h := r.Hosts[0]
		return done(c.RegisterInstance(vo.RegisterInstanceParam{ServiceName: r.Service, GroupName: r.Group,
			Ip: h.IP, Port: uint64(h.Port), Weight: h.Weight, Enable: true, Healthy: true, Ephemeral: h.Ephemeral}))
	case "query":
		all, err := c.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: r.Service, GroupName: r.Group})
		var l agent.Line
		for _, i := range all {
			l.Hosts = append(l.Hosts, agent.Host{IP: i.Ip, Port: int(i.Port), Weight: i.Weight, Healthy: i.Healthy, Ephemeral: i.Ephemeral})
		}
		return l, err
	}
	return agent.Line{}, fmt.Errorf("do %q: unknown", r.Do)
}

func callConfigs(c config_client.IConfigClient, r agent.Request) (agent.Line, error) {
	p := vo.ConfigParam{DataId: r.DataID, Group: r.Group, Content: r.Content}
	switch r.Do {
	case "config-publish":
		return done(c.PublishConfig(p))
	case "config-read":
		content, err := c.GetConfig(p)
		return agent.Line{Content: content}, err
	case "config-listen":
		p.OnChange = func(_, group, dataID, content string) {
			printLine(agent.Line{Event: "config", Client: r.Client, Group: group, DataID: dataID, Content: content})
		}
		return agent.Line{}, c.ListenConfig(p)
	}
	return agent.Line{}, fmt.Errorf("do %q: unknown", r.Do)
}

func done(accepted bool, err error) (agent.Line, error) {
	if err == nil && !accepted {
		err = errors.New("refused")
	}
	return agent.Line{}, err
}
