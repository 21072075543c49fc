package naming

import (
	"encoding/json"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// serviceList is GET /service/list: the names of a group's services, page by page in the
// order of grouped names. count is the number of all that match.
func (h *Services) serviceList(r *request.Context) error {
	pageNo, pageSize, err := form.Page(r)
	if err != nil {
		return err
	}
	filter, err := form.ParseMetadataFilter(r.Optional("selector", ""))
	if err != nil {
		return err
	}
	group := r.Optional("groupName", registry.DefaultGroup)
	services := form.Matching(h.Reader.Services(form.Namespace(r)), group, filter)
	from, to, err := form.PageOf(len(services), pageNo, pageSize)
	if err != nil {
		return err
	}
	if err := r.ReserveBuffer(encode.NamesSize(services[from:to])); err != nil {
		return err
	}
	b := append(r.Buffer(), `{"doms":[`...)
	for i, service := range services[from:to] {
		if i > 0 {
			b = append(b, ',')
		}
		name := service.Key.Grouped
		if group != "*" {
			name = service.Key.Name()
		}
		b = encode.AppendString(b, name)
	}
	b = encode.AppendInt(append(b, `],"count":`...), int64(len(services)))
	return r.JSON(append(b, '}'))
}

// serviceNames is GET /service/names: bare names by namespace, of one or of all. count
// is the number of namespaces, those without a match included.
func (h *Services) serviceNames(r *request.Context) error {
	pattern, err := form.CompilePattern(r, "expr", h.ReadTimeout)
	if err != nil {
		return err
	}
	ids := h.Reader.NamespaceIDs()
	if id := r.Optional("namespaceId", ""); id != "" {
		ids = []string{id}
	}
	if err := reserveNames(r, h.Reader, ids); err != nil {
		return err
	}
	if r.V1Compat2 {
		return h.namesAsNacos2(r, ids, pattern)
	}
	b := append(r.Buffer(), `{"services":{`...)
	for i, id := range ids {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendString(b, id)
		b = append(b, ':')
		b = appendNames(b, h.Reader.Services(id), pattern)
	}
	if err := pattern.Err(); err != nil {
		return err
	}
	b = encode.AppendInt(append(b, `},"count":`...), int64(len(ids)))
	return r.JSON(append(b, '}'))
}

// namesAsNacos2 adds the grouped names, under the odd key that Nacos 2 has for them.
func (h *Services) namesAsNacos2(r *request.Context, namespaces []string, pattern *form.Pattern) error {
	bare, grouped := map[string]json.RawMessage{}, map[string][]string{}
	for _, id := range namespaces {
		var matches []*registry.Service
		names := []string{}
		for _, service := range h.Reader.Services(id) {
			if pattern.Matches(service.Key.Grouped) {
				matches, names = append(matches, service), append(names, service.Key.Grouped)
			}
		}
		bare[id], grouped[id] = appendNames(nil, matches, nil), names
	}
	if err := pattern.Err(); err != nil {
		return err
	}
	return request.Answer(r, map[string]any{"services": bare, "META-INF/services": grouped, "count": len(namespaces)})
}

// reserveNames makes room for the names of the services in some namespaces.
func reserveNames(r *request.Context, state interface {
	Services(string) []*registry.Service
}, namespaces []string) error {
	size := 0
	for _, id := range namespaces {
		size += len(id) + len(`"":[],`) + encode.NamesSize(state.Services(id))
	}
	return r.ReserveBuffer(size)
}

// appendNames appends the bare names of the services that match, each once.
func appendNames(b []byte, services []*registry.Service, pattern *form.Pattern) []byte {
	names := make([]string, 0, len(services))
	for _, service := range services {
		if pattern.Matches(service.Key.Grouped) {
			names = append(names, service.Key.Name())
		}
	}
	slices.Sort(names)
	b = append(b, '[')
	for i, name := range slices.Compact(names) {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendString(b, name)
	}
	return append(b, ']')
}
