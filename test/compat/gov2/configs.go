package main

import (
	"fmt"
	"sync"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// configs owns the configuration clients of this process by name. Its methods may be called at once.
type configs struct {
	out     *printer
	mu      sync.Mutex
	clients map[string]config_client.IConfigClient
}

// do carries one request out; it blocks as long as the SDK does.
func (a *configs) do(r request) (line, error) {
	if r.Do == "config-open" {
		return line{}, a.open(r)
	}
	a.mu.Lock()
	c := a.clients[r.Client]
	a.mu.Unlock()
	if c == nil {
		return line{}, fmt.Errorf("no client %q", r.Client)
	}
	p := vo.ConfigParam{DataId: r.DataID, Group: r.Group, Content: r.Content, CasMd5: r.MD5}
	switch r.Do {
	case "config-publish":
		return line{}, done(c.PublishConfig(p))
	case "config-remove":
		return line{}, done(c.DeleteConfig(p))
	case "config-read":
		content, err := c.GetConfig(p)
		return line{Content: content}, err
	case "config-listen":
		p.OnChange = func(_, group, dataID, content string) {
			now := time.Now().UnixMicro()
			a.out.print(line{Event: "config", Client: r.Client, Group: group, DataID: dataID, Content: content, Began: now, Ended: now})
		}
		return line{}, c.ListenConfig(p)
	}
	return line{}, fmt.Errorf("do %q: unknown", r.Do)
}

func (a *configs) open(r request) error {
	params, err := clientParams(r)
	if err != nil {
		return err
	}
	c, err := clients.NewConfigClient(params)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.clients[r.Client] = c
	return nil
}
