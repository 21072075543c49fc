package configapi

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// keyToWrite is the key that the request names. A refusal comes before the errors of other parameters.
func (c call) keyToWrite(action config.Action) (config.Key, error) {
	k, err := c.keyIn(c.param(c.names().namespace))
	if err == nil {
		_, err = c.configs().Writer().Target(action, k)
	}
	return k, err
}

func publish(c call) error {
	k, err := c.keyToWrite(config.Put)
	if err != nil {
		return err
	}
	if err := c.require("content"); err != nil {
		return err
	}
	op := config.Op{Action: config.Put, Key: k, Gray: c.gray(), IfMD5: cmp.Or(c.header("Casmd5"), c.param("casMd5"))}
	if err := c.HoldRepaired(); err != nil {
		return err
	}
	op.Value, op.Keep = c.value()
	// As a parameter too: a publish that was meant for a few clients must not reach all.
	if addresses := cmp.Or(c.header("Betaips"), c.param("betaIps")); addresses != "" {
		op.Gray = config.Beta(addresses)
	}
	err = c.write(op)
	v, violated := errors.AsType[*config.Violation](err)
	switch {
	case err == nil:
		return c.respondTrue()
	case violated && v.Field == "content" && v.Problem == config.Missing:
		return request.Illegal("content is blank : " + request.Shorten(op.Content))
	case !errors.Is(err, registry.ErrGuardFailed):
		return err
	case op.Gray.Name != "":
		return errLostGraySwap
	}
	return errLostSwap
}

// value is what a publish stores, and the attributes that it leaves as they are.
func (c call) value() (v config.Value, keep config.Fields) {
	text := func(name string, keptIfOmitted config.Fields) string {
		value, found := c.Get(name)
		if !found {
			keep |= keptIfOmitted
		}
		return config.RepairUTF8(value)
	}
	v = config.Value{Content: text("content", 0), EncryptedDataKey: config.RepairUTF8(c.param("encryptedDataKey"))}
	v.Attributes = config.Attributes{
		Type: config.TypeOf(c.param("type")), AppName: text("appName", config.FieldAppName), Tags: text(c.names().tags, config.FieldTags),
		Desc: text("desc", 0), Use: text("use", 0), Effect: text("effect", 0), Schema: text("schema", 0),
	}
	return v, keep
}

// relabel sets the description and the tags. One that the request omits stays, and an empty one is cleared.
func relabel(c call) error {
	k, err := c.keyToWrite(config.Put)
	if err != nil {
		return err
	}
	change := configservice.Relabel{Key: k, Author: c.author(), Keep: config.AllFields, Reserve: c.HoldMore}
	if desc, sent := c.Get("desc"); sent {
		change.Attributes.Desc, change.Keep = config.RepairUTF8(desc), change.Keep&^config.FieldDesc
	}
	if tags, sent := c.Get(c.names().tags); sent {
		change.Attributes.Tags, change.Keep = config.RepairUTF8(tags), change.Keep&^config.FieldTags
	}
	if change.Keep == config.AllFields {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeMissing, "nothing to change: send desc, configTags or both")
	}
	found, err := c.configs().Writer().Relabel(c.Context(), change)
	switch {
	case err != nil:
		return err
	case !found:
		return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound, notPublished)
	}
	return c.respondTrue()
}

// gray is the gray content that the request names by tag or by name, zero for the formal one.
func (c call) gray() config.Gray {
	if tag := c.param("tag"); tag != "" {
		return config.Tag(tag)
	}
	return config.Labels(c.param("grayName"), strings.ReplaceAll(c.param("grayRuleExp"), "&&", ","))
}

func remove(c call) error {
	// Nacos knows only `beta=true`, in v1, and deletes the formal content for any other spelling.
	onlyBeta, err := c.BoundFlag("beta")
	if err != nil {
		return err
	}
	if onlyBeta {
		return stopBeta(c)
	}
	if err := c.remove(c.gray()); err != nil {
		return err
	}
	return c.respondTrue()
}

func stopBeta(c call) error {
	if err := c.remove(config.Gray{Name: cmp.Or(c.gray().Name, config.BetaName)}); err != nil {
		return err
	}
	return c.respondResult("stop beta ok", true)
}

func (c call) remove(gray config.Gray) error {
	k, err := c.keyIn(c.param(c.names().namespace))
	if err != nil {
		return err
	}
	return c.write(config.Op{Action: config.Delete, Key: k, Gray: gray})
}

func (c call) write(op config.Op) error {
	write := config.Write{Author: c.author(), Reason: c.param("changeMessage"), Ops: []config.Op{op}}
	if err := c.HoldMore(int64(configservice.WritingCost(write))); err != nil {
		return err
	}
	_, err := c.configs().Writer().Write(c.Context(), write)
	return err
}
