// Package nativeconfigs serves configurations under /api/v1. Routes declare only that they need an account:
// handlers reach configurations only through call.configs, which checks the caller's permission for each key.
// Unlike Nacos' routes these check the syntax of what an operator publishes. The package starts no goroutines.
package nativeconfigs

import (
	"cmp"
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxChanges bounds a body of changes, in which JSON may spell each byte as six.
const maxChanges = 6*config.MaxWrite + 2<<20

// maxStep bounds a step that a caller sends back, with its attributes and the rules of all gray contents.
const maxStep = 1 << 20

type handlers struct {
	namespaces Namespaces
	lent       func(namespace string) bool
	suspects   Suspects
	reports    *configsyntax.Cache
}

// Endpoints returns the routes. lent reports whether a linked cluster may mirror a namespace.
func Endpoints(b Binder, namespaces Namespaces, lent func(namespace string) bool, suspects Suspects) []rest.Endpoint {
	h := handlers{namespaces, lent, suspects, new(configsyntax.Cache)}
	plan := rest.Post("/configs/plan", "planConfigChanges", "Show what changes would do and whom they would reach, without making them", request.Shared)
	change := rest.Post("/configs/changes", "changeConfigs", "Publish, delete, promote, roll back or clone configurations, all or none", request.UserWrite)
	export := rest.Get("/configs/export", "exportConfigs", "Download configurations as a zip in Nacos' format", request.Shared)
	upload := rest.Post("/configs/import", "importConfigs", "Store the configurations of a zip in Nacos' format", request.UserWrite)
	find := rest.Post("/configs/secrets", "findConfigSecrets", "Find what looks like a credential in a text", request.Shared)
	propose := rest.Post("/configs/drafts", "createConfigDraft", "Store changes as a draft, which takes effect only when it is approved", request.UserWrite)
	approve := rest.Post("/configs/draft/approve", "approveConfigDraft", "Publish a draft, all or nothing", request.UserWrite)
	verdict := rest.Post("/config/rollout", "judgeConfigRollout", "Tell whether the clients that a change is for have it", request.Shared)
	verdicts := rest.Post("/configs/rollouts", "judgeConfigRollouts", "Tell for several changes whether their clients have them", request.Shared)
	verdict.MaxBody = maxStep
	verdicts.MaxBody = maxChanges
	propose.MaxBody = maxChanges
	find.MaxBody = 6*config.MaxContent + 1<<10
	plan.MaxBody, change.MaxBody, export.Produces, upload.Consumes = maxChanges, maxChanges, zipType, zipType
	return rest.Tagged("configs",
		rest.JSON(rest.Get("/configs", "listConfigs", "List and search configurations", request.Shared), bound(b, h.list)),
		rest.JSON(rest.Get("/config", "getConfig", "Get a content: the formal one, a gray one or an earlier revision", request.Shared), bound(b, h.get)),
		rest.JSON(rest.Get("/config/history", "listConfigHistory", "List the changes of a configuration", request.Shared), bound(b, h.history)),
		rest.JSON(rest.Get("/configs/changes", "listConfigChanges", "List the changes of many configurations, the newest first", request.Shared), bound(b, h.changeList)),
		rest.JSON(rest.Get("/configs/usage", "listConfigUsage", "List configurations by their memory, the largest first", request.Shared), bound(b, h.usage)),
		rest.JSON(rest.Get("/configs/trim", "planConfigTrim", "Plan the removal of old versions", request.RoutineReads), bound(b, h.trimPlan)),
		rest.JSON(rest.Post("/configs/trim", "trimConfigs", "Remove old versions", request.AdminWrite), bound(b, h.trim)),
		rest.JSON(rest.Get("/config/rollout", "getConfigRollout", "Show which clients have which revision", request.Shared), bound(b, h.rollout)),
		rest.JSON(verdict, bound(b, h.verdict)),
		rest.JSON(verdicts, bound(b, h.verdicts)),
		rest.JSON(rest.Get("/configs/listeners", "listConfigWatches", "List the configurations that an address listens to", request.Shared), bound(b, h.listening)),
		rest.JSON(rest.Get("/configs/hold", "getConfigHold", "Show empty-cluster protection, and the configurations that only clients have", request.RoutineReads), bound(b, h.hold)),
		rest.JSON(rest.Delete("/configs/hold", "releaseConfigHold", "Turn off empty-cluster protection for good: listeners delete their local copies", request.AdminWrite), bound(b, h.release)),
		rest.JSON(rest.Get("/configs/namespace", "getConfigNamespace", "Tell whether a namespace is new, or closed to the caller", request.Shared), bound(b, h.namespace)),
		rest.JSON(rest.Get("/configs/drafts", "listConfigDrafts", "List the drafts that wait for an approval, the oldest first", request.Shared), bound(b, h.listDrafts)),
		rest.JSON(rest.Get("/configs/draft", "getConfigDraft", "Show a draft with its texts and what it would do now", request.Shared), bound(b, h.reviewDraft)),
		rest.JSON(rest.Delete("/configs/draft", "discardConfigDraft", "Discard a draft", request.UserWrite), bound(b, h.discardDraft)),
		rest.JSON(propose, bound(b, h.createDraft)), rest.JSON(approve, bound(b, h.approveDraft)),
		rest.JSON(plan, bound(b, h.plan)), rest.JSON(find, findSecrets),
		rest.JSON(change, bound(b, h.change)), rest.Stream(export, boundStream(b, h.export)), rest.JSON(upload, bound(b, h.importZip)))
}

// Ref selects one configuration.
type Ref struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP"`
	DataID    string `query:"dataId" required:"true" example:"shop.yaml"`
}

func (r Ref) key() config.Key {
	return config.NewKey(r.Namespace, cmp.Or(r.Group, registry.DefaultGroup), r.DataID)
}

// open is the key, if it is valid and the caller may read it.
func (r Ref) open(c *call) (configservice.Entry, error) {
	if err := r.key().Validate(); err != nil {
		return configservice.Entry{}, err
	}
	return c.configs.Open(r.key())
}

// target is the key, if it is valid and the caller may do that to it.
func (r Ref) target(c *call, action config.Action) (configservice.Target, error) {
	if err := r.key().Validate(); err != nil {
		return configservice.Target{}, err
	}
	return c.configs.Writer().Target(action, r.key())
}

// about puts a name before the message of an error, for a request with many configurations.
func about(name string, err error) error {
	e := explain(err)
	if e.Code != apiv1.CodeInvalid && e.Code != apiv1.CodeSyntax {
		return err
	}
	e.Message = request.Shorten(name) + ": " + e.Message
	return &e
}

// explain converts an error for a response, with this API's names of fields.
func explain(err error) apiv1.Error {
	e := rest.Translate(err)
	if v, ok := errors.AsType[*config.Violation](err); ok {
		e.Field = cmp.Or(fieldNames[v.Field], e.Field)
		if v.Length != "" {
			e.Message = v.Error()
		}
	}
	return e
}

// fieldNames translates the Nacos parameters that violations name.
var fieldNames = map[string]string{"desc": "description", "config_tags": "tags", "betaIps": "gray.rule", "grayRuleExp": "gray.rule",
	"grayName": "gray.name", "tag": "gray.name"}
