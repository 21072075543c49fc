// Package nativeconfigs serves configurations under /api/v1. Routes declare only that they need an account, and
// each handler checks the keys that it touches. Unlike Nacos' routes these check the syntax of what an
// operator publishes. The package starts no goroutines.
package nativeconfigs

import (
	"cmp"
	"errors"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
	"github.com/rollcall-io/rollcall/registry"
)

// maxChanges bounds a body of changes, in which JSON may spell each byte as six.
const maxChanges = 6*config.MaxWrite + 2<<20

type handlers struct {
	service *configservice.Service
	roster  configservice.Roster
	// parser is held while a content is parsed, which takes many times its size.
	parser chan struct{}
}

// Endpoints returns the routes.
func Endpoints(service *configservice.Service, roster configservice.Roster) []rest.Endpoint {
	h := handlers{service, roster, make(chan struct{}, 1)}
	change := rest.Post("/configs/changes", "changeConfigs", "Publish, delete, promote or roll back configurations, all or none", request.UserWrite)
	export := rest.Get("/configs/export", "exportConfigs", "Download configurations as a zip in Nacos' format", request.Shared)
	upload := rest.Post("/configs/import", "importConfigs", "Store the configurations of a zip in Nacos' format", request.UserWrite)
	change.MaxBody, export.Produces, upload.Consumes = maxChanges, zipType, zipType
	return rest.Tagged("configs",
		rest.JSON(rest.Get("/configs", "listConfigs", "List and search configurations", request.Shared), h.list),
		rest.JSON(rest.Get("/config", "getConfig", "Get a content: the formal one, a gray one or an earlier revision", request.Shared), h.get),
		rest.JSON(rest.Get("/config/history", "listConfigHistory", "List the changes of a configuration", request.Shared), h.history),
		rest.JSON(rest.Get("/config/rollout", "getConfigRollout", "Show which clients hold which revision", request.Shared), h.rollout),
		rest.JSON(rest.Get("/configs/hold", "getConfigHold", "Show the hold on configurations that only clients have", request.AdminReads), h.hold),
		rest.JSON(rest.Delete("/configs/hold", "releaseConfigHold", "Release that hold for good: listeners delete their copies", request.AdminWrite), h.release),
		rest.JSON(change, h.change), rest.Stream(export, h.export), rest.JSON(upload, h.importZip))
}

// Ref selects one configuration.
type Ref struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP"`
	DataID    string `query:"dataId" required:"true" example:"shop.yaml"`
}

// key is the key, if it is valid and the caller may act on it.
func (r Ref) key(c *rest.Call, action auth.Action) (config.Key, error) {
	k := config.NewKey(r.Namespace, cmp.Or(r.Group, registry.DefaultGroup), r.DataID)
	if err := k.Validate(); err != nil || may(c, action, k) {
		return k, err
	}
	verb := "read"
	if action == auth.Write {
		verb = "change"
	}
	return k, rest.Errorf(apiv1.CodeForbidden, "%s may not %s the configuration %s: ask an administrator", c.Request.Caller.Name, verb, k)
}

func may(c *rest.Call, action auth.Action, k config.Key) bool {
	return c.May(action, auth.Config(k.Namespace, k.Group, k.DataID))
}

// about puts a name before the message of an error, for a request with many configurations.
func about(name string, err error) error {
	e := rest.Translate(err)
	if e.Code != apiv1.CodeInvalid && e.Code != apiv1.CodeSyntax {
		return err
	}
	if v, ok := errors.AsType[*config.Violation](err); ok {
		e.Field = cmp.Or(fieldNames[v.Field], e.Field)
	}
	e.Message = request.Shorten(name) + ": " + e.Message
	return &e
}

// fieldNames translates the Nacos parameters that violations name.
var fieldNames = map[string]string{"desc": "description", "config_tags": "tags", "betaIps": "gray.rule", "grayRuleExp": "gray.rule",
	"grayName": "gray.name", "tag": "gray.name"}
