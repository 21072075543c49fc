package nativeconfigs

import (
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
	"github.com/rollcall-io/rollcall/internal/configsyntax"
	"github.com/rollcall-io/rollcall/registry"
)

type changeInput struct{ Body apiv1.ConfigChanges }

func (h handlers) change(c *call, in *changeInput) (out apiv1.ConfigResult, err error) {
	changes := in.Body.Changes
	if len(changes) == 0 {
		return out, registry.Invalid("changes", "", "must not be empty")
	}
	targets, err := targetsOf(c, changes)
	if err != nil {
		return out, err
	}
	state, err := c.configs.Confirmed(c)
	if err != nil {
		return out, err
	}
	var ops, firsts []config.Op
	differs := false
	for i, change := range changes {
		k, stored := targets[i].Key(), state.Present(targets[i])
		own, err := operations(k, stored, change)
		if err == nil {
			err = h.check(c, own[0], stored, change.Action == apiv1.ConfigPublish && !in.Body.Force)
		}
		if err != nil {
			return out, about(k.Group+"/"+k.DataID, err)
		}
		ops, firsts = append(ops, own...), append(firsts, own[0])
		differs = differs || slices.ContainsFunc(own, func(op config.Op) bool { return op.Changes(stored) })
	}
	out.Index = c.Request.Index
	if differs {
		if err := c.reserveWrites(ops); err != nil {
			return out, err
		}
		if out.Result, err = c.write(ops); err != nil {
			return out, err
		}
		// The write is done, so no error may be reported any more.
		if after, err := c.configs.Local(c); err == nil {
			state = after
		}
	}
	for i, op := range firsts {
		out.Revisions = append(out.Revisions, revisionOf(op, state.Present(targets[i])))
	}
	return out, nil
}

func targetsOf(c *call, changes []apiv1.ConfigChange) (targets []configservice.Target, err error) {
	for _, change := range changes {
		ref, action := Ref{change.Namespace, change.Group, change.DataID}, config.Put
		if change.Action == apiv1.ConfigPurge {
			action = config.Purge
		}
		t, err := ref.target(c, action)
		if err != nil {
			return nil, about(ref.key().Group+"/"+ref.DataID, err)
		}
		targets = append(targets, t)
	}
	return targets, nil
}

// operations carry out a change of what is stored. The first is the one whose revision is reported.
func operations(k config.Key, stored *config.Config, change apiv1.ConfigChange) ([]config.Op, error) {
	op := config.Op{Action: config.Put, Key: k, IfRevision: change.IfRevision}
	if change.Gray != nil {
		if op.Gray = config.Gray(*change.Gray); op.Gray.Name == "" { // or it would reach all clients
			return nil, registry.Invalid("gray.name", "", "must not be empty")
		}
	}
	if err := checkFields(change); err != nil {
		return nil, err
	}
	switch change.Action {
	case apiv1.ConfigDelete:
		op.Action = config.Delete
	case apiv1.ConfigPurge:
		op.Action = config.Purge
	case apiv1.ConfigRollback:
		v, err := earlier(k, stored, change.Revision)
		if err != nil {
			return nil, err
		}
		op.Gray, op.Value = v.Gray, v.Value
	case apiv1.ConfigPromote:
		v, err := content(k, stored, op.Gray.Name)
		if err != nil {
			return nil, err
		}
		end := config.Op{Action: config.Delete, Key: k, Gray: v.Gray, IfRevision: new(v.Revision)}
		if change.Revision != 0 && change.Revision != v.Revision {
			return nil, rest.Errorf(apiv1.CodePreconditionFailed, "gray content %s of %s is at revision %d, not %d", v.Gray.Name, k, v.Revision, change.Revision)
		}
		op.Gray, op.Value, op.Keep = config.Gray{}, v.Value, config.AllFields
		return []config.Op{op, end}, nil
	default:
		op.Value, op.Keep = value(change, stored)
	}
	return []config.Op{op}, nil
}

// checkFields refuses what an action needs and lacks, or would ignore.
func checkFields(change apiv1.ConfigChange) error {
	others := change
	others.Action, others.Namespace, others.Group, others.DataID, others.Gray, others.Revision, others.IfRevision = "", "", "", "", nil, 0, nil
	switch action := change.Action; {
	case action == apiv1.ConfigPublish && config.Encrypted(change.DataID) && change.EncryptedDataKey == nil:
		return errEncrypted
	case action != apiv1.ConfigPublish && others != apiv1.ConfigChange{}:
		return registry.Invalid("action", action, "takes no content or attributes")
	case action == apiv1.ConfigPromote && change.Gray == nil:
		return registry.Invalid("gray", "", "must name the content to promote")
	case action == apiv1.ConfigRollback && (change.Revision == 0 || change.Gray != nil):
		return registry.Invalid("action", action, "takes a revision and no gray")
	case action != apiv1.ConfigRollback && action != apiv1.ConfigPromote && change.Revision != 0:
		return registry.Invalid("action", action, "takes no revision; its condition is ifRevision")
	}
	return nil
}

const reasonEncrypted = "Nacos' plug-in encrypts a cipher- configuration in the client: publish it from a client that has the plug-in"

var errEncrypted = &apiv1.Error{Code: apiv1.CodeInvalid, Field: "dataId", Message: reasonEncrypted}

// value is what a publish stores, and the attributes that it leaves as they are.
func value(change apiv1.ConfigChange, stored *config.Config) (v config.Value, keep config.Fields) {
	v.Content, v.Type = change.Content, config.TypeOfName(change.DataID)
	if formal := stored.Content(""); formal != nil {
		v.Type = formal.Type // for a new gray content
	}
	if change.EncryptedDataKey != nil {
		v.EncryptedDataKey = *change.EncryptedDataKey
	}
	for i, given := range [...]*string{change.Type, change.AppName, change.Description, change.Use, change.Effect, change.Schema, change.Tags} {
		if given == nil {
			keep |= 1 << i
		} else {
			*v.Each()[i] = *given
		}
	}
	return v, keep
}

// check validates an operation, and with syntax also parses its content.
func (h handlers) check(c *call, op config.Op, stored *config.Config, syntax bool) error {
	if err := op.Validate(); err != nil || !syntax || config.Encrypted(op.Key.DataID) {
		return err
	}
	if formal := stored.Content(""); formal != nil && (op.Keep&config.FieldType != 0 || op.Gray.Name != "") {
		op.Type = formal.Type
	}
	var result error
	err := c.Request.Building(configsyntax.Cost(op.Key.DataID, op.Type, op.Content), func() error {
		result = configsyntax.Check(op.Key.DataID, op.Type, op.Content)
		return nil
	})
	if never, ok := errors.AsType[*request.Error](err); ok {
		return rest.Errorf(apiv1.CodeTooLarge, "%s/%s is too costly to check for syntax errors, so nothing was stored; "+
			"--force (force=true) publishes it unchecked. The check is %s", op.Key.Group, op.Key.DataID, never.Text)
	} else if err != nil {
		return err
	}
	if bad, ok := errors.AsType[*configsyntax.Error](result); ok {
		return &apiv1.Error{Code: apiv1.CodeSyntax, Field: "content", Message: bad.Error(), Line: bad.Line, Column: bad.Column}
	}
	return nil
}

// reserveWrites reserves the memory of the costliest of some writes, so that none is refused after another took effect.
func (c *call) reserveWrites(writes ...[]config.Op) error {
	cost := 0
	for _, ops := range writes {
		cost = max(cost, configservice.WritingCost(config.Write{Ops: ops}))
	}
	return c.Request.HoldMore(int64(cost))
}

func (c *call) write(ops []config.Op) (apiv1.Result, error) {
	result, err := c.configs.Writer().Write(c, config.Write{Author: c.Request.Origin, Ops: ops})
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}

// revisionOf is the newest revision that holds what an operation has put. Others may have followed it already.
func revisionOf(op config.Op, stored *config.Config) uint64 {
	if op.Action == config.Put && stored != nil {
		for _, v := range slices.Backward(stored.Versions) {
			if v.Gray.Name == op.Gray.Name && v.Content == op.Content {
				return v.Revision
			}
		}
	}
	return 0
}
