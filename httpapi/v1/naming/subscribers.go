package naming

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// subscribers is GET /service/subscribers: who gets pushes of the services whose group
// and name contain those asked for, of all nodes unless aggregation is not true.
func (h *Services) subscribers(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	pageNo, pageSize := request.LenientInteger(r.Optional("pageNo", "1")), request.LenientInteger(r.Optional("pageSize", "1000"))
	everywhere := strings.EqualFold(r.Optional("aggregation", "true"), "true")
	query := notify.SubscriberQuery{Namespace: key.Namespace, Group: key.Group(), Name: key.Name()}
	list := clients.Rows(h.Pusher.Subscribers(r.Context(), query, everywhere))
	from, to, err := form.PageOf(len(list), pageNo, pageSize)
	if err != nil {
		return err
	}
	answer := subscriberPage{Subscribers: make([]subscriberRow, 0, to-from), Count: len(list)}
	for _, sub := range list[from:to] {
		row := subscriberRow{Address: sub.Addr.String(), Agent: sub.Agent, App: sub.App,
			IP: sub.Addr.Addr().String(), Namespace: sub.Service.Namespace, Service: sub.Service.Grouped}
		if r.V1Compat2 {
			row.Port, row.Clusters = new(sub.Addr.Port()), new(sub.Clusters)
		}
		answer.Subscribers = append(answer.Subscribers, row)
	}
	return request.Answer(r, answer)
}

// subscriberPage is a page of subscribers; Count is that of all.
type subscriberPage struct {
	Subscribers []subscriberRow `json:"subscribers"`
	Count       int             `json:"count"`
}

type subscriberRow struct {
	Address   string `json:"addrStr"`
	Agent     string `json:"agent"`
	App       string `json:"app"`
	IP        string `json:"ip"`
	Namespace string `json:"namespaceId"`
	Service   string `json:"serviceName"`
	// Only Nacos 2 has these.
	Port     *uint16 `json:"port,omitempty"`
	Clusters *string `json:"cluster,omitempty"`
}
