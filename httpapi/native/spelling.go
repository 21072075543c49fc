package native

import (
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// respell rewrites the IP of a change to the stored text that find returns.
func respell(c *rest.Call, ref *rest.InstanceRef, find func(registry.InstanceKey) string) error {
	if err := spelling.Await(c.Request, ref.Key().Address()); err != nil {
		return err
	}
	ref.IP = find(ref.Key())
	return nil
}

// instanceIP is the IP of a key as its instance has registered it.
func (a *API) instanceIP(k registry.InstanceKey) string {
	return spelling.In(a.State.Service(k.Service), k.Address()).IP
}

// newOverrideIP is instanceIP, unless an override has exactly that key.
func (a *API) newOverrideIP(k registry.InstanceKey) string {
	if a.Inspector.Override(k) != nil {
		return k.IP
	}
	return a.instanceIP(k)
}

// overrideIP is newOverrideIP, but also finds an override that has outlived its instance.
func (a *API) overrideIP(k registry.InstanceKey) string {
	k.IP = a.newOverrideIP(k)
	if a.Inspector.Override(k) != nil || a.State.Instance(k) != nil {
		return k.IP
	}
	for _, o := range a.Inspector.Overrides() {
		if o.Key.Service == k.Service && o.Key.Cluster == k.Cluster && o.Key.Port == k.Port && ipaddr.Same(o.Key.IP, k.IP) {
			return o.Key.IP
		}
	}
	return k.IP
}
