package naming

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// legacyRoutes are those of the 0.x clients. Under /api the instance controller answers
// too, since Nacos' old controller extends it.
func (h *Instances) legacyRoutes() []request.Route {
	return append(h.routesUnder(request.NamingPrefix+"/api", request.AuditEverything),
		request.Get(request.NamingPrefix+"/api/srvIPXT", request.DomReads, h.legacyList),
		request.Get(request.NamingPrefix+"/api/clientBeat", request.Write, h.beat).Audited(request.AuditNothing),
		request.Get(request.NamingPrefix+"/api/allDomNames", request.AllNames, h.legacyNames),
	)
}

// legacyList is GET /api/srvIPXT: the list of the service named by dom, always in the
// default group unless the name itself says otherwise.
func (h *Instances) legacyList(r *request.Context) error {
	dom, err := r.Required("dom")
	if err != nil {
		return err
	}
	key := form.DomService(r, dom)
	if err := form.CheckGrouped(key.Grouped); err != nil {
		return err
	}
	return h.answerList(r, key)
}

// legacyNames is GET /api/allDomNames: bare names by namespace. count is the number of
// services.
func (h *Instances) legacyNames(r *request.Context) error {
	if err := reserveNames(r, h.Reader, h.Reader.NamespaceIDs()); err != nil {
		return err
	}
	b := append(r.Buffer(), `{"count":`...)
	services, _ := h.Reader.Counts()
	b = append(encode.AppendInt(b, int64(services)), `,"doms":{`...)
	for i, id := range h.Reader.NamespaceIDs() {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(encode.AppendString(b, id), ':')
		b = appendNames(b, h.Reader.Services(id), nil)
	}
	return r.JSON(append(b, "}}"...))
}
