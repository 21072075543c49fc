package configapi

import (
	"cmp"
	"net/http"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// listenersOfKey lists the addresses that listen to a key, each with the checksum that it holds.
func listenersOfKey(c call) error {
	n := c.names()
	if err := c.require("dataId", n.group); err != nil {
		return err
	}
	k := config.NewKey(c.param(n.namespace), cmp.Or(c.param(n.group), registry.DefaultGroup), c.param("dataId"))
	if err := k.Validate(); err != nil {
		return err
	}
	e, err := c.configs().Open(k)
	if err != nil {
		return err
	}
	if _, err := c.configs().Local(c.Context()); err != nil {
		return err
	}
	found, _ := e.Listeners(c.Context()) // Nacos' response has no place for missing members
	return c.respondListeners("config", found, func(l configservice.Listening) string { return l.Address })
}

// listenersAtAddress lists the keys that an address listens to: as in Nacos those of the default namespace
// and of the one named, or all.
func listenersAtAddress(c call) error {
	namespace, badNamespace := c.namespace(c.names().namespace)
	all, badFlag := c.BoundFlag("all")
	if err := cmp.Or(c.require("ip"), badNamespace, badFlag); err != nil {
		return err
	}
	if _, err := c.configs().Local(c.Context()); err != nil {
		return err
	}
	return c.respondListeners("ip", c.configs().ListenersAt(c.Context(), c.Optional("ip", "")), func(l configservice.Listening) string {
		k, tenant := l.Key, tenantOf(l.Key)
		switch {
		case !all && tenant != "" && k.Namespace != namespace:
			return ""
		case tenant == "" && !c.V3:
			return k.DataID + "+" + k.Group
		}
		return k.DataID + "+" + k.Group + "+" + k.Namespace
	})
}

// respondListeners leaves out the listeners whose label is "".
func (c call) respondListeners(queryType string, found []configservice.Listening, label func(configservice.Listening) string) error {
	md5s := make(map[string]string)
	for _, l := range found {
		if name := label(l); name != "" {
			md5s[name] = l.MD5
		}
	}
	if c.V3 {
		return c.respond(map[string]any{"queryType": queryType, "listenersStatus": md5s})
	}
	return c.respond(map[string]any{"collectStatus": http.StatusOK, "lisentersGroupkeyStatus": md5s}) // so spelled
}
