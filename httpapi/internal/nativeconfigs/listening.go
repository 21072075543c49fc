package nativeconfigs

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

type listeningInput struct {
	Address   string `query:"address" required:"true" maxLength:"256" example:"10.0.0.7" doc:"Of the connection, or as the client gives it."`
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	Limit     int    `query:"limit" default:"1000" minimum:"1" maximum:"100000"`
}

// listening lists the configurations that the clients at an address listen to.
func (h handlers) listening(c *call, in *listeningInput) (apiv1.ConfigWatches, error) {
	address, err := clientAddress(in.Address)
	if err != nil {
		return apiv1.ConfigWatches{}, err
	}
	state, err := c.configs.Local(c)
	if err != nil {
		return apiv1.ConfigWatches{}, err
	}
	watches, unanswered := c.configs.WatchesAt(c, address)
	watches = slices.DeleteFunc(watches, func(w configservice.Listening) bool { return in.Namespace != "" && w.Key.Namespace != in.Namespace })
	slices.SortFunc(watches, func(a, b configservice.Listening) int {
		return cmp.Or(a.Key.Compare(b.Key), strings.Compare(a.App, b.App), strings.Compare(a.Node, b.Node), strings.Compare(a.MD5, b.MD5))
	})
	out := apiv1.ConfigWatches{Total: len(watches), Unanswered: unanswered}
	watches = watches[:min(len(watches), in.Limit)]
	const perItem = 96 // its texts are shared
	if err := c.Request.Reserve(perItem * len(watches)); err != nil {
		return out, err
	}
	out.Items = make([]apiv1.ConfigWatch, len(watches))
	for i, w := range watches {
		out.Items[i] = apiv1.ConfigWatch{ConfigKey: apiv1.ConfigKey(w.Key), App: w.App, Node: w.Node, Current: w.Current != nil && *w.Current}
		if e, err := c.configs.Open(w.Key); err == nil {
			out.Items[i].Missing = !state.Get(e).Live()
		}
	}
	return out, nil
}

// clientAddress spells an IP address as listeners have it. Other text stays, since a client may claim any.
func clientAddress(text string) (string, error) {
	text = strings.TrimSpace(text)
	if _, err := netip.ParseAddrPort(text); err == nil || text == "" {
		return "", registry.Invalid("address", text, "must be an IP address without a port")
	}
	if ip, ok := ipaddr.Parse(strings.Trim(text, "[]")); ok {
		return ip.WithZone("").String(), nil
	}
	return text, nil
}
