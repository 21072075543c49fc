package configapi

import (
	"cmp"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
)

// presenter responds with a content and its attributes. v is nil if it is absent for certain.
type presenter func(c call, k config.Key, v *config.Version) error

// formal serves the formal content of the request's key, whoever asks.
func formal(present presenter) handler {
	return func(c call) error { return c.present("", present) }
}

// beta serves the gray content that the request names, by default that for addresses.
func beta(present presenter) handler {
	return func(c call) error { return c.present(cmp.Or(c.gray().Name, config.BetaName), present) }
}

func (c call) present(grayName string, present presenter) error {
	e, err := c.entry()
	if err != nil {
		return err
	}
	k := e.Key()
	v, _, err := e.ReadNamed(c.Context(), grayName)
	switch {
	case err != nil:
		return err
	case v == nil:
		return present(c, k, nil)
	}
	return present(c, k, v)
}

// respondNull says that there is nothing: v1 sends no body.
func (c call) respondNull() error {
	if c.V2 || c.V3 {
		return c.respond(nil)
	}
	return c.Write(http.StatusOK, request.TypeJSON, nil)
}

func showAll(c call, k config.Key, v *config.Version) error {
	if v == nil {
		return c.respondNull()
	}
	return c.respond(struct {
		item
		more
	}{wholeItemOf(k, v), moreOf(v)})
}

func showCatalog(c call, _ config.Key, v *config.Version) error {
	if v == nil {
		return c.respondResult("", nil)
	}
	return c.respondResult("", struct {
		more
		Type string `json:"type"`
	}{moreOf(v), v.Type})
}

func showBeta(c call, k config.Key, v *config.Version) error {
	const message = "query beta ok"
	if v == nil {
		return c.respondResult(message, nil)
	}
	row := wholeItemOf(k, v)
	row.Type, row.EncryptedDataKey = nil, orNull(v.EncryptedDataKey)
	return c.respondResult(message, struct {
		item
		Rule string `json:"betaIps"`
	}{row, v.Gray.Rule})
}

// showDetail is for a formal or a gray content in v3.
func showDetail(c call, k config.Key, v *config.Version) error {
	switch {
	case v == nil:
		return c.respondNull()
	case v.Gray.Name == "":
		return c.respond(detailOf(k, v))
	}
	return c.respond(struct {
		detail
		Name string `json:"grayName"`
		Rule string `json:"grayRule"`
	}{detailOf(k, v), v.Gray.Name, grayRuleOf(v.Gray)})
}

// showDetailOr is showDetail for the admin API, which says "absent" with an error.
func showDetailOr(absent string) presenter {
	return func(c call, k config.Key, v *config.Version) error {
		if v == nil {
			return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound, absent)
		}
		return showDetail(c, k, v)
	}
}
