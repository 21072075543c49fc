package simulation

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// ownSDK stands for rollcall's Go client, which runs itself and needs no model.
var ownSDK = sdkmodel.SDK{Name: "rollcall's client"}

// ownClient is that client as an application's Discovery.
type ownClient struct {
	app    *app
	client *client.Client
}

func startOwnClient(a *app, r *rand.Rand) ownClient {
	o := client.Options{Namespace: a.namespace, Protocol: pick(r, client.Auto, client.Auto, client.HTTP)}
	o.Username, o.Password = appAccount()
	for _, node := range a.nodes {
		o.Servers = append(o.Servers, httpAddr(node))
	}
	a.story.tell("%s has the protocol %v", a.name, o.Protocol)
	c, err := client.New(o)
	if err != nil {
		panic(err)
	}
	return ownClient{a, c}
}

func (c ownClient) Register(service string, in sdkmodel.Instance) error {
	return c.client.Register(c.app.ctx, client.Registration{Service: service, Cluster: in.Cluster, IP: in.IP, Port: in.Port, Weight: in.Weight, Metadata: in.Metadata})
}

func (c ownClient) Deregister(service string, in sdkmodel.Instance) error {
	err := c.client.Deregister(c.app.ctx, client.Key{Service: service, Cluster: in.Cluster, IP: in.IP, Port: in.Port})
	if errors.Is(err, client.ErrUnknown) && len(c.client.Registrations()) == 0 { // an earlier call has gone on in the background
		return nil
	}
	return err
}

func (c ownClient) Subscribe(service string) error {
	followed, err := c.client.Follow(c.app.ctx, client.ServiceName{Name: service})
	if err != nil {
		return err
	}
	followed.Subscribe(func(e client.Event) {
		var hosts []listed
		for _, in := range e.Snapshot.All() {
			hosts = append(hosts, listed{in.IP, in.Port, in.Weight, in.Healthy, in.Enabled, in.Metadata})
		}
		c.app.hold(service, listOf(0, hosts), origin{node: nowhere})
	})
	return nil
}

func (c ownClient) Close() { _ = c.client.Close(context.Background()) } // the records have ended
