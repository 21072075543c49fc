package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// callTimeout bounds one request of the SDK, in milliseconds.
const callTimeout = 5000

// errRefused is the SDK's false without an error.
var errRefused = errors.New("refused")

// client is one SDK client and what it has subscribed to.
type client struct {
	naming naming_client.INamingClient
	mu     sync.Mutex
	subs   map[string]*vo.SubscribeParam
}

// agent owns the SDK clients of this process by name. Its methods may be called at once.
type agent struct {
	out     *printer
	mu      sync.Mutex
	clients map[string]*client
}

// do carries one request out; it blocks as long as the SDK does.
func (a *agent) do(r request) (line, error) {
	if r.Do == "open" {
		return line{}, a.open(r)
	}
	a.mu.Lock()
	c := a.clients[r.Client]
	a.mu.Unlock()
	if c == nil {
		return line{}, fmt.Errorf("no client %q", r.Client)
	}
	switch r.Do {
	case "close":
		c.naming.CloseClient()
		return line{}, nil
	case "register":
		return line{}, done(c.naming.RegisterInstance(instance(r, r.Hosts[0])))
	case "batch":
		return line{}, c.batch(r)
	case "deregister":
		h := r.Hosts[0]
		return line{}, done(c.naming.DeregisterInstance(vo.DeregisterInstanceParam{Ip: h.IP, Port: h.Port,
			Cluster: h.Cluster, ServiceName: r.Service, GroupName: r.Group, Ephemeral: h.Ephemeral}))
	case "subscribe", "hang":
		return line{}, a.subscribe(c, r)
	case "unsubscribe":
		return line{}, c.unsubscribe(r)
	case "query", "cached", "lookup":
		all, err := c.naming.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: r.Service, GroupName: r.Group})
		return line{Hosts: hosts(all)}, err
	case "list":
		all, err := c.naming.GetAllServicesInfo(vo.GetAllServiceInfoParam{NameSpace: r.Namespace, GroupName: r.Group,
			PageNo: uint32(r.Page), PageSize: uint32(r.Size)})
		return line{Names: all.Doms, Count: all.Count}, err
	}
	return line{}, fmt.Errorf("do %q: unknown", r.Do)
}

func clientParams(r request) (vo.NacosClientParam, error) {
	var servers []constant.ServerConfig
	for at := range strings.SplitSeq(r.Servers, ",") {
		scheme, address, hasScheme := strings.Cut(at, "://")
		if !hasScheme {
			scheme, address = "http", at
		}
		ip, text, err := net.SplitHostPort(address)
		if err != nil {
			return vo.NacosClientParam{}, err
		}
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return vo.NacosClientParam{}, err
		}
		servers = append(servers, constant.ServerConfig{IpAddr: ip, Port: port, ContextPath: "/nacos", Scheme: scheme})
	}
	config := constant.ClientConfig{
		NamespaceId: r.Namespace, TimeoutMs: callTimeout, UpdateCacheWhenEmpty: true, NotLoadCacheAtStart: true,
		AccessKey: os.Getenv("AGENT_ACCESS_KEY"), SecretKey: os.Getenv("AGENT_SECRET_KEY"), Username: r.User, Password: r.Password,
		CacheDir: filepath.Join("cache", r.Client), LogDir: "log", LogLevel: "warn",
	}
	if r.TLS {
		config.TLSCfg = constant.TLSConfig{Appointed: true, Enable: true, CaFile: "ca.pem"}
	}
	return vo.NacosClientParam{ServerConfigs: servers, ClientConfig: &config}, nil
}

func (a *agent) open(r request) error {
	params, err := clientParams(r)
	if err != nil {
		return err
	}
	naming, err := clients.NewNamingClient(params)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.clients[r.Client] = &client{naming: naming, subs: make(map[string]*vo.SubscribeParam)}
	return nil
}

func (a *agent) subscribe(c *client, r request) error {
	p := &vo.SubscribeParam{ServiceName: r.Service, GroupName: r.Group,
		SubscribeCallback: func(all []model.Instance, _ error) { // the error says only that the list is empty
			if r.Do == "hang" && len(all) > 0 {
				select {}
			}
			now := time.Now().UnixMicro()
			a.out.print(line{Event: "push", Client: r.Client, Group: r.Group, Service: r.Service, Hosts: hosts(all), Began: now, Ended: now})
		}}
	c.mu.Lock()
	p = cmp.Or(c.subs[r.Group+"@@"+r.Service], p) // a repeated request must not add a second callback
	c.subs[r.Group+"@@"+r.Service] = p
	c.mu.Unlock()
	return c.naming.Subscribe(p)
}

func (c *client) unsubscribe(r request) error {
	c.mu.Lock()
	p := c.subs[r.Group+"@@"+r.Service]
	c.mu.Unlock()
	if p == nil {
		return fmt.Errorf("service %q: not subscribed", r.Service)
	}
	return c.naming.Unsubscribe(p)
}

func (c *client) batch(r request) error {
	p := vo.BatchRegisterInstanceParam{ServiceName: r.Service, GroupName: r.Group}
	for _, h := range r.Hosts {
		p.Instances = append(p.Instances, instance(r, h))
	}
	return done(c.naming.BatchRegisterInstance(p))
}

func done(ok bool, err error) error {
	if err == nil && !ok {
		return errRefused
	}
	return err
}

func instance(r request, h host) vo.RegisterInstanceParam {
	return vo.RegisterInstanceParam{Ip: h.IP, Port: h.Port, Weight: h.Weight, Enable: true, Healthy: true,
		Metadata: h.Metadata, ClusterName: h.Cluster, ServiceName: r.Service, GroupName: r.Group, Ephemeral: h.Ephemeral}
}

func hosts(all []model.Instance) []host {
	list := make([]host, 0, len(all))
	for _, i := range all {
		list = append(list, host{IP: i.Ip, Port: i.Port, Weight: i.Weight, Cluster: i.ClusterName, Healthy: i.Healthy,
			Ephemeral: i.Ephemeral, Metadata: i.Metadata})
	}
	return list
}
