package configapi

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// exchange is embedded under this name so that its method Context is not hidden.
type exchange = request.Context

// call is one request.
type call struct {
	*exchange
	api *API
}

// names are the parameters that the versions of the API call differently.
type names struct{ namespace, group, tags string }

func (c call) names() names {
	switch {
	case c.V3:
		return names{"namespaceId", "groupName", "configTags"}
	case c.V2:
		return names{"namespaceId", "group", "configTags"}
	}
	return names{"tenant", "group", "config_tags"}
}

// param is a parameter as it was sent, "" if it is missing or blank.
func (c call) param(name string) string {
	value, _ := c.Get(name)
	if request.JavaTrim(value) == "" {
		return ""
	}
	return value
}

// header takes a name in its canonical form.
func (c call) header(name string) string {
	if values := c.Gin.Request.Header[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// require refuses a request without some parameters. Where Nacos binds a form, in v3 and for a publish
// in v2, a blank one counts as missing.
func (c call) require(params ...string) error {
	form := c.V3 || c.V2 && c.Gin.Request.Method == http.MethodPost
	for _, name := range params {
		if form && c.param(name) == "" {
			return envelope.Missing(name, "String")
		}
		if _, found := c.Get(name); !found {
			return envelope.Unbound(name)
		}
	}
	return nil
}

// namespace is the valid namespace that a parameter names.
func (c call) namespace(param string) (string, error) {
	id := cmp.Or(c.param(param), registry.DefaultNamespace)
	return id, config.ValidateNamespace(id)
}

// configs is the service as the caller may use it.
func (c call) configs() configservice.Access { return c.api.Callers.Bind(c.exchange) }

// keyIn is the valid key that the request names in a namespace.
func (c call) keyIn(namespace string) (config.Key, error) {
	group := c.names().group
	if err := c.require("dataId", group); err != nil {
		return config.Key{}, err
	}
	k := config.NewKey(namespace, c.param(group), c.param("dataId"))
	return k, k.Validate()
}

// entry opens the key that the request names.
func (c call) entry() (configservice.Entry, error) { return c.entryIn(c.param(c.names().namespace)) }

func (c call) entryIn(namespace string) (configservice.Entry, error) {
	k, err := c.keyIn(namespace)
	if err != nil {
		return configservice.Entry{}, err
	}
	return c.configs().Open(k)
}

// client is what gray rules know of the caller.
func (c call) client() config.Client {
	return config.Client{Address: c.api.Callers.Address(c.exchange), Tag: cmp.Or(c.param("tag"), c.header("Vipserver-Tag"))}
}

// author is who writes. The name that a request claims counts only without a login.
func (c call) author() registry.Origin {
	author := c.Origin
	author.User = cmp.Or(author.User, c.param("src_user"), c.param("srcUser"))
	return author
}

// id reads the id of a configuration or of a history entry.
func (c call) id(param string) (uint64, error) {
	if err := c.require(param); err != nil {
		return 0, err
	}
	return parseID(param, c.param(param))
}

// ids reads the parameter `ids`, which may be repeated and may list several. Each comes once.
func (c call) ids() (ids []uint64, err error) {
	seen := make(map[uint64]bool)
	for _, list := range c.All("ids") {
		for text := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == ' ' }) {
			id, err := parseID("ids", text)
			switch {
			case err != nil:
				return nil, err
			case seen[id]:
			case len(ids) == maxBatch:
				return nil, errBatch
			default:
				seen[id], ids = true, append(ids, id)
			}
		}
	}
	return ids, nil
}

// parseID takes a Java long. A negative one is the id of nothing.
func parseID(param, text string) (uint64, error) {
	id, err := strconv.ParseInt(request.JavaTrim(text), 10, 64)
	if err != nil {
		return 0, registry.Invalid(param, request.Shorten(text), "must be a number")
	}
	return uint64(id), nil
}

// respond sends data: bare in v1, in the envelope otherwise.
func (c call) respond(data any) error {
	if c.V2 || c.V3 {
		return envelope.Data(c.exchange, data)
	}
	return request.Answer(c.exchange, data)
}

// respondTrue is respond(true) for the frequent writes.
func (c call) respondTrue() error {
	if c.V2 || c.V3 {
		return c.JSON(append(envelope.Begin(c.exchange), "true}"...))
	}
	return c.JSON(append(c.Buffer(), "true"...))
}

// result is the envelope with any code. Some routes of v1 have it too.
type result struct {
	Code    int     `json:"code"`
	Message *string `json:"message"`
	Data    any     `json:"data"`
}

// respondResult is respond for the routes that have an envelope in v1 too, with a message of their own.
func (c call) respondResult(v1Message string, data any) error {
	if c.V2 || c.V3 {
		return c.respond(data)
	}
	return c.respond(result{http.StatusOK, orNull(v1Message), data})
}

// orNull is null for "".
func orNull(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
