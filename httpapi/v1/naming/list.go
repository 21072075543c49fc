package naming

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// list is GET /instance/list: the instances of a service as a client should use them.
// An unknown service is no error but an empty list.
func (h *Instances) list(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	return h.answerList(r, key)
}

// isCheck tells whether a list is asked for by its obsolete flag, which Nacos 1.4.7 answers
// with an empty object as soon as there is an instance (InstanceController.doSrvIpxt).
func isCheck(r *request.Context) bool { return strings.EqualFold(r.Optional("isCheck", ""), "true") }

func (h *Instances) answerList(r *request.Context, key registry.ServiceKey) error {
	view := encode.View{
		Clusters:    r.Optional("clusters", ""),
		Env:         r.Optional("env", ""),
		HealthyOnly: strings.EqualFold(r.Optional("healthyOnly", ""), "true"),
		Grouped:     r.Agent().Grouped(),
		CacheMillis: h.Reader.Switches().DefaultCacheMillis,
		V1Compat2:   r.V1Compat2,
	}
	service := h.Reader.Service(key).Served()
	sub, wanted, err := form.Subscriber(r, key, view.Clusters, form.PushNamesV1)
	if err != nil {
		return err
	}
	if wanted && h.Pusher.Subscribe(sub, service) {
		view.CacheMillis = h.Reader.Switches().DefaultPushCacheMillis
	}
	reader := consumers.Subscribed(sub)
	if !wanted {
		reader = readers.Poller(r, key, view.Clusters)
	}
	if err = h.Readers.TurnAway(r, reader); err == nil {
		err = h.sendList(r, key, service, view)
	}
	return h.Readers.Note(r, reader, service, err)
}

func (h *Instances) sendList(r *request.Context, key registry.ServiceKey, service *registry.Service, view encode.View) error {
	if service == nil {
		return r.JSON(encode.AppendUnknownList(r.Buffer(), key, view))
	}
	if !r.V1Compat2 && isCheck(r) && view.Select(service).Found > 0 {
		return r.JSON(append(r.Buffer(), "{}"...))
	}
	if !view.Cacheable(service) {
		if err := r.ReserveList(service); err != nil {
			return err
		}
		checksum := h.Lists.Checksum(service)
		return r.JSON(encode.AppendList(r.Buffer(), service, view, checksum))
	}
	body, err := h.Lists.RenderedWithin(service, view, r)
	if err != nil {
		return err
	}
	return r.SendShared(body)
}
