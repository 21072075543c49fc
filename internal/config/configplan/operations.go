package configplan

import (
	"cmp"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

var errEncrypted = &apiv1.Error{Code: apiv1.CodeInvalid, Field: "dataId",
	Message: "Nacos' plug-in encrypts a cipher- configuration in the client: publish it from a client that has the plug-in"}

// translate gives the step its operations, if they are valid and their conditions hold.
func (s *Step) translate(c Change) (err error) {
	op := config.Op{Action: config.Put, Key: s.Key, IfRevision: c.IfRevision, AsOf: c.AsOf}
	if c.Gray != nil {
		if op.Gray = config.Gray(*c.Gray); op.Gray.Name == "" { // or it would reach all clients
			return registry.Invalid("gray.name", "", "must not be empty")
		}
	}
	if err := checkFields(c.ConfigChange); err != nil {
		return err
	}
	var more []config.Op
	switch c.Action {
	case apiv1.ConfigDelete:
		op.Action = config.Delete
	case apiv1.ConfigPurge:
		op.Action = config.Purge
	case apiv1.ConfigRollback:
		err = s.rollback(&op, c)
	case apiv1.ConfigPromote:
		more, err = s.promote(&op, c)
	case apiv1.ConfigClone:
		err = s.clone(&op, c)
	default:
		err = s.publish(&op, c)
	}
	if err != nil {
		return err
	}
	s.Gray, s.Replaces = op.Gray, s.before.Content(op.Gray.Name)
	if c.SkipExisting && s.Replaces == nil {
		s.pin(&op)
	}
	if err := op.Validate(); err != nil {
		return err
	}
	s.Ops, s.MD5 = append([]config.Op{op}, more...), config.MD5(op.Content)
	if restsOnAllContents(&op) {
		s.asOf = new(c.Stored.LastChange())
	}
	s.attributes = changedAttributes(&op, s.before)
	return cmp.Or(op.Refusal(s.before), op.CheckAsOf(c.Stored))
}

// restsOnAllContents is true for a gray text, whose promotion would undo a formal change that its author has not
// seen, and for a deletion that ends all gray contents.
func restsOnAllContents(op *config.Op) bool {
	if op.Action == config.Put {
		return op.Gray.Name != ""
	}
	return op.Gray.Name == ""
}

// changedAttributes are all that an operation leaves a formal content with. They are nil unless it changes one.
func changedAttributes(op *config.Op, c *config.Config) *config.Attributes {
	present := c.Content("")
	if op.Action != config.Put || op.Gray.Name != "" || present == nil {
		return nil
	}
	next := op.Stores(c).Attributes
	if next == present.Attributes {
		return nil
	}
	return &next
}

// pin makes an operation fail if its content changes between the plan and the commit, for a decision that rests on that content.
func (s *Step) pin(op *config.Op) {
	if op.IfRevision != nil {
		return
	}
	switch present := s.before.Content(op.Gray.Name); {
	case present == nil:
		op.IfRevision = new(uint64)
	case present.Revision != 0: // or an earlier step of the same write makes it
		op.IfRevision = new(present.Revision)
	}
}

// checkFields refuses what an action needs and lacks, or would ignore.
func checkFields(c apiv1.ConfigChange) error {
	common := apiv1.ConfigChange{Action: c.Action, Namespace: c.Namespace, Group: c.Group, DataID: c.DataID,
		Gray: c.Gray, Revision: c.Revision, IfRevision: c.IfRevision, AsOf: c.AsOf, From: c.From, SkipExisting: c.SkipExisting, Force: c.Force}
	switch action := c.Action; {
	case action != apiv1.ConfigPublish && c != common:
		return registry.Invalid("action", action, "takes no content or attributes")
	case action == apiv1.ConfigPromote && c.Gray == nil:
		return registry.Invalid("gray", "", "must name the content to promote")
	case action == apiv1.ConfigClone && c.From == nil:
		return registry.Invalid("from", "", "must name the configuration to copy")
	case action != apiv1.ConfigClone && c.From != nil:
		return registry.Invalid("action", action, "takes no from")
	case (action == apiv1.ConfigRollback || action == apiv1.ConfigClone) && c.Gray != nil:
		return registry.Invalid("action", action, "takes no gray")
	case action != apiv1.ConfigRollback && action != apiv1.ConfigPromote && c.Revision != 0:
		return registry.Invalid("action", action, "takes no revision; its condition is ifRevision")
	case action != apiv1.ConfigPublish && action != apiv1.ConfigClone && c.SkipExisting:
		return registry.Invalid("action", action, "takes no skipExisting")
	}
	return nil
}

// publish keeps the attributes that the change omits, and with the same text also the key that decrypts it.
func (s *Step) publish(op *config.Op, c Change) error {
	op.Content, op.Type = c.Content, config.TypeOfName(c.DataID)
	if formal := s.before.Content(""); formal != nil {
		op.Type = formal.Type // for a new gray content
	}
	switch present := s.before.Content(op.Gray.Name); {
	case c.EncryptedDataKey != nil:
		op.EncryptedDataKey = *c.EncryptedDataKey
	case present != nil && present.Content == c.Content && !c.Hidden:
		op.EncryptedDataKey = present.EncryptedDataKey
	case config.Encrypted(c.DataID):
		return errEncrypted
	}
	for i, given := range attributesOf(&c.ConfigChange) {
		if *given == nil {
			op.Keep |= 1 << i
		} else {
			*op.Each()[i] = **given
		}
	}
	return nil
}

// attributesOf is in the order of config.Attributes.Each.
func attributesOf(c *apiv1.ConfigChange) [7]**string {
	return [...]**string{&c.Type, &c.AppName, &c.Description, &c.Use, &c.Effect, &c.Schema, &c.Tags}
}

// Publish is the change that an operation of the kind config.Put stands for.
func Publish(op config.Op) apiv1.ConfigChange {
	c := apiv1.ConfigChange{Action: apiv1.ConfigPublish, Namespace: op.Key.Namespace, Group: op.Key.Group, DataID: op.Key.DataID, Content: op.Content}
	if op.Gray.Name != "" {
		c.Gray = new(apiv1.ConfigGray(op.Gray))
	}
	if op.EncryptedDataKey != "" {
		c.EncryptedDataKey = &op.EncryptedDataKey
	}
	op.Type = config.TypeOf(op.Type)
	for i, given := range attributesOf(&c) {
		if op.Keep&(1<<i) == 0 {
			*given = op.Each()[i]
		}
	}
	return c
}

// SizeOf bounds what a publish or a deletion takes of a log entry.
func SizeOf(c apiv1.ConfigChange) config.Load {
	op := config.Op{Key: KeyOf(c)}
	if c.Gray != nil {
		op.Gray = config.Gray(*c.Gray)
	}
	op.Content, op.Type = c.Content, "properties" // the longest that a node may add
	if c.EncryptedDataKey != nil {
		op.EncryptedDataKey = *c.EncryptedDataKey
	}
	for i, given := range attributesOf(&c) {
		if *given != nil {
			*op.Each()[i] = **given
		}
	}
	return config.LoadOf(op)
}

func (s *Step) rollback(op *config.Op, c Change) (err error) {
	if c.Revision != 0 {
		s.Source, err = Earlier(s.Key, c.Stored, c.Revision)
	} else {
		s.Source, err = lastGood(s.Key, c.Stored)
	}
	if err != nil {
		return err
	}
	if op.Gray, op.Value = s.Source.Gray, s.Source.Value; c.Revision == 0 {
		s.pin(op)
	}
	op.Cause = config.Cause{Kind: config.RolledBack, From: s.Source.Revision}
	if s.before.Content(op.Gray.Name) == nil {
		op.Cause.Kind = config.Restored
	}
	return nil
}

// promote returns the operation that ends the gray release.
func (s *Step) promote(op *config.Op, c Change) (end []config.Op, err error) {
	v, err := Content(s.Key, c.Stored, op.Gray.Name)
	if err != nil {
		return nil, err
	}
	if c.Revision != 0 && c.Revision != v.Revision {
		return nil, failure(apiv1.CodePreconditionFailed, "gray content %s of %s is at revision %d, not %d", v.Gray.Name, s.Key, v.Revision, c.Revision)
	}
	s.Source, op.Gray, op.Value, op.Keep = v, config.Gray{}, v.Value, config.AllFields
	op.Cause = config.Cause{Kind: config.Promoted, From: v.Revision, Gray: v.Gray.Name}
	s.pin(op)
	return []config.Op{{Action: config.Delete, Key: s.Key, Gray: v.Gray, IfRevision: new(v.Revision)}}, nil
}

func (s *Step) clone(op *config.Op, c Change) (err error) {
	from := SourceOf(c.ConfigChange)
	switch s.Source, err = Content(from, c.Origin, ""); {
	case err != nil:
		return err
	case c.From.Revision != 0 && c.From.Revision != s.Source.Revision:
		return failure(apiv1.CodePreconditionFailed, "configuration %s is at revision %d, not %d", from, s.Source.Revision, c.From.Revision)
	case from.DataID != s.Key.DataID && (config.Encrypted(from.DataID) || config.Encrypted(s.Key.DataID)):
		return registry.Invalid("dataId", s.Key.DataID, "must be that of the source: a cipher- name tells clients how to decrypt the content")
	}
	op.Value, op.Cause = s.Source.Value, config.Cause{Kind: config.Cloned, From: s.Source.Revision}
	return nil
}
