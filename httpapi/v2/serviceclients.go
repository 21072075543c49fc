package v2

import (
	"net/netip"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// publishers is GET /client/service/publisher/list. As in Nacos both ip and port must
// match, so that a request without them finds none.
func (h *Clients) publishers(r *request.Context) error {
	key, err := serviceOf(r, unbound("serviceName"))
	if err != nil {
		return err
	}
	ephemeral, err := r.Flag("ephemeral", true)
	if err != nil {
		return err
	}
	ip, portText := r.Optional("ip", ""), r.Optional("port", "")
	b := append(begin(r), '[')
	if service := h.Reader.Service(key); service != nil {
		n := 0
		for _, in := range service.Instances() {
			if in.IP != ip || strconv.Itoa(int(in.Port)) != portText || in.Ephemeral != ephemeral {
				continue
			}
			if n++; n > 1 {
				b = append(b, ',')
			}
			b = appendPublisher(append(b, '{'), in)
			b = append(encode.AppendString(append(b, `,"clientId":`...), clientID(in)), '}')
		}
	}
	return r.JSON(append(b, "]}"...))
}

// subscribers is GET /client/service/subscriber/list: who is pushed changes of exactly
// this service, by any node, one row for each address.
func (h *Clients) subscribers(r *request.Context) error {
	key, err := serviceOf(r, unbound("serviceName"))
	if err != nil {
		return err
	}
	if _, err := r.Flag("ephemeral", true); err != nil {
		return err
	}
	var list []notify.Subscriber
	if h.Pusher != nil {
		query := notify.SubscriberQuery{Namespace: key.Namespace, Group: key.Group(), Name: key.Name()}
		list = h.Pusher.Subscribers(r.Context(), query, true)
	}
	b := append(begin(r), '[')
	var last netip.AddrPort
	for _, sub := range list { // by service, then by address
		if sub.Service != key || sub.Addr == last {
			continue
		}
		if last.IsValid() {
			b = append(b, ',')
		}
		last = sub.Addr
		b = encode.AppendString(append(b, `{"clientId":`...), subscriberID(sub))
		b = encode.AppendString(append(b, `,"ip":`...), last.Addr().String())
		b = append(encode.AppendInt(append(b, `,"port":`...), int64(last.Port())), '}')
	}
	return r.JSON(append(b, "]}"...))
}
