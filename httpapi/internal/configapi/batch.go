package configapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxBatchBytes bounds the contents of one export, import or clone.
const maxBatchBytes = configzip.MaxContents

// refusal is a failure of an import or a clone that Nacos reports with status 200.
type refusal struct {
	code, codeV3       int
	message, messageV3 string
}

var (
	noNamespace     = refusal{100001, envelope.CodeNamespaceMissing, "目标 namespace 不存在", "namespace not exist"}
	badMetadata     = refusal{100002, 100002, "导入的元数据非法", "Imported metadata is invalid"}
	unreadable      = refusal{100004, 100004, "解析数据失败", "Failed to parse data"}
	noData          = refusal{100005, 100005, "导入的文件数据为空", "Imported file data is empty"}
	nothingSelected = refusal{100006, 100006, "没有选择任何配置", "No configuration selected"}
)

func (c call) refuse(why refusal) error { return c.refuseWith(why, map[string]int{"succCount": 0}) }

func (c call) refuseWith(why refusal, data any) error {
	if c.V3 {
		return request.Answer(c.exchange, result{why.codeV3, &why.messageV3, data})
	}
	return request.Answer(c.exchange, result{why.code, &why.message, data})
}

// target is where an import or a clone writes.
type target struct {
	namespace string
	exists    bool
	policy    configservice.Policy
	// view is confirmed.
	view configservice.View
}

var policies = map[string]configservice.Policy{"ABORT": configservice.Abort, "SKIP": configservice.Skip, "OVERWRITE": configservice.Overwrite}

func (c call) target(namespaceParam string) (t target, err error) {
	word := c.Optional("policy", "ABORT")
	policy, known := policies[strings.ToUpper(word)]
	if !known {
		return t, registry.Invalid("policy", request.Shorten(word), "must be ABORT, SKIP or OVERWRITE")
	}
	if t.namespace, err = c.namespace(namespaceParam); err != nil {
		return t, err
	}
	t.policy = policy
	t.view, err = c.configs().Confirmed(c.Context()) // which brings the namespaces up to date too
	_, t.exists = form.NamespaceRecord(c.api.Namespaces(), t.namespace)
	return t, err
}

// firstInvalid is the response to the first operation that is not valid, nil if there is none.
func firstInvalid(ops []config.Op) error {
	for i := range ops {
		op := &ops[i]
		if v, ok := errors.AsType[*config.Violation](op.Validate()); ok {
			return request.Illegal(fmt.Sprintf("nothing was stored: configuration %q: %s", request.Shorten(op.Key.Group+"/"+op.Key.DataID), v))
		}
	}
	return nil
}

// writeEach stores nothing unless every operation is valid and permitted.
func (c call) writeEach(ops []config.Op, policy configservice.Policy) (configservice.Outcome, error) {
	if err := c.HoldMore(int64(configservice.WritingEachCost(ops))); err != nil {
		return configservice.Outcome{}, err
	}
	out, err := c.configs().Writer().WriteEach(c.Context(), c.author(), ops, policy)
	if errors.As(err, new(*config.Violation)) {
		err = cmp.Or(firstInvalid(ops), err)
	}
	if err != nil && len(out.Written) > 0 {
		err = &request.Error{Status: http.StatusServiceUnavailable,
			Text: fmt.Sprintf("stopped after writing %d of %d configurations: %s", len(out.Written), len(ops), err)}
	}
	return out, err
}

// tally is the outcome of an import or a clone.
type tally struct {
	Written      int       `json:"succCount"`
	Skipped      int       `json:"skipCount"`
	Conflicts    []keyRow  `json:"failData,omitempty"`
	SkippedKeys  []keyRow  `json:"skipData,omitempty"`
	Ignored      int       `json:"unrecognizedCount,omitempty"`
	IgnoredNames []nameRow `json:"unrecognizedData,omitempty"`
}

type keyRow struct {
	DataID string `json:"dataId"`
	Group  string `json:"group"`
	Reason string `json:"reason,omitempty"`
}

type nameRow struct {
	Name string `json:"itemName"`
}

const reasonUnsealed = "rollcall does not encrypt: publish a cipher- configuration from a client that has Nacos' plug-in"

// tallyOf also counts as skipped the encrypted configurations that were left out.
func tallyOf(out configservice.Outcome, unsealed []config.Key) tally {
	row := func(k config.Key) keyRow { return keyRow{DataID: k.DataID, Group: k.Group} }
	t := tally{Written: len(out.Written), Skipped: len(out.Skipped) + len(unsealed), SkippedKeys: envelope.Map(out.Skipped, row)}
	for _, k := range unsealed {
		t.SkippedKeys = append(t.SkippedKeys, keyRow{k.DataID, k.Group, reasonUnsealed})
	}
	if out.Conflict != nil {
		t.Conflicts = []keyRow{row(*out.Conflict)}
	}
	return t
}

// removeByIDs passes over unknown ids.
func removeByIDs(c call) error {
	ids, err := c.ids()
	if err := cmp.Or(c.require("ids"), err); err != nil {
		return err
	}
	view, err := c.configs().Confirmed(c.Context())
	if err != nil {
		return err
	}
	var ops []config.Op
	known := view.ByID(ids)
	for _, id := range ids {
		switch t, found, err := known.Target(config.Delete, id); {
		case err != nil:
			return err
		case found:
			ops = append(ops, config.Op{Action: config.Delete, Key: t.Key()})
		}
	}
	if _, err := c.writeEach(ops, configservice.Overwrite); err != nil {
		return err
	}
	return c.respondResult("", true)
}
