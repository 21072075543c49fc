package form

import (
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// ParseSelector reads the selector of a service: JSON, which Nacos decodes once more
// than the parameter itself. No text is the selector that lets all through.
func ParseSelector(text string) (registry.Selector, error) {
	none := registry.Selector{Type: registry.SelectorNone}
	if text = request.JavaTrim(request.Unescape(text, true)); text == "" {
		return none, nil
	}
	var sel registry.Selector
	if _, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		scalar, _ := v.Scalar()
		switch key {
		case "type":
			sel.Type = scalar
		case "expression":
			sel.Expression = scalar
		}
		return true
	}); !ok {
		return none, request.NotJSON("selector", text, "object")
	}
	switch sel.Type {
	case registry.SelectorNone:
		return none, nil
	case registry.SelectorLabel:
		if len(sel.Expression) > registry.MaxMetadata {
			return none, registry.Invalid("selector", sel.Expression, "expression is too long")
		}
		if _, ok := encode.SelectorLabels(sel.Expression); !ok {
			return none, request.InNacos2(request.Failed("parse expression failed!"),
				http.StatusInternalServerError, "Selector parses failed: parse expression failed!")
		}
		return sel, nil
	}
	return none, registry.Invalid("selector", text, "type must be none or label")
}

// metadataFilter is the selector of a service list: `INSTANCE.metadata.k = 'v'` or
// `SERVICE.metadata.k = 'v'`. The zero value lets every service through.
type metadataFilter struct {
	ofService bool
	key       string
	value     string
}

// ParseMetadataFilter reads it. Expressions of other forms do not filter, as in Nacos.
func ParseMetadataFilter(text string) (metadataFilter, error) {
	var f metadataFilter
	if text == "" {
		return f, nil
	}
	kind, expression := "", ""
	if _, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		scalar, _ := v.Scalar()
		switch key {
		case "type":
			kind = scalar
		case "expression":
			expression = scalar
		}
		return true
	}); !ok {
		return f, request.NotJSON("selector", text, "object")
	}
	if kind != registry.SelectorLabel || expression == "" {
		return f, nil
	}
	left, right, found := strings.Cut(expression, "=")
	if !found {
		return f, registry.Invalid("selector", expression, "expression must be <scope>.metadata.<key> = '<value>'")
	}
	left, right = request.JavaTrim(left), strings.Trim(request.JavaTrim(right), "'")
	switch {
	case strings.HasPrefix(left, "INSTANCE.metadata."):
	case strings.HasPrefix(left, "SERVICE.metadata."):
		f.ofService = true
	default:
		return metadataFilter{}, nil
	}
	f.key, f.value = left[strings.LastIndexByte(left, '.')+1:], right
	return f, nil
}

// matches tells whether the service, or one of its instances, has the value.
func (f metadataFilter) matches(s *registry.Service) bool {
	if f.key == "" {
		return true
	}
	if f.ofService {
		v, found := s.Metadata.Get(f.key)
		return found && v == f.value
	}
	for _, in := range s.Served().Instances() {
		if v, found := in.Metadata.Get(f.key); found && v == f.value {
			return true
		}
	}
	return false
}

// Matching are the services of a group, `*` for all groups, that pass the filter.
func Matching(all []*registry.Service, group string, filter metadataFilter) []*registry.Service {
	return slices.DeleteFunc(registry.InGroup(all, group), func(s *registry.Service) bool { return !filter.matches(s) })
}
