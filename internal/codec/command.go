package codec

import (
	"fmt"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/registry/command"
)

// MaxCommand bounds an encoded command, in bytes.
const MaxCommand = 1 << 20

// body is what this build knows of one kind of command: its name in metrics and errors,
// the newest version of its body, and how that is written and read.
type body struct {
	name   string
	newest uint64
	encode func(*encoder, command.Command)
	decode func(*decoder) command.Command
}

// row is the body of commands of type C. encode is only given commands of that type.
func row[C command.Command](name string, newest uint64, encode func(*encoder, C), decode func(*decoder) C) body {
	return body{
		name: name, newest: newest,
		encode: func(e *encoder, c command.Command) { encode(e, c.(C)) },
		decode: func(d *decoder) command.Command { return decode(d) },
	}
}

// bodies is the table of all commands, by kind.
var bodies = [command.KindEnd]body{
	command.KindRegister:         row("register", 1, writeRegister, readRegister),
	command.KindDeregister:       row("deregister", 1, writeDeregister, readDeregister),
	command.KindUpdate:           row("update", 1, writeUpdate, readUpdate),
	command.KindPatch:            row("patch", 1, writePatch, readPatch),
	command.KindMetadataBatch:    row("metadata_batch", 1, writeMetadataBatch, readMetadataBatch),
	command.KindHealthBatch:      row("health_batch", 1, writeHealthBatch, readHealthBatch),
	command.KindProbeBatch:       row("probe_batch", 1, writeProbeBatch, readProbeBatch),
	command.KindEvictBatch:       row("evict_batch", 1, writeEvictBatch, readEvictBatch),
	command.KindServiceCreate:    row("service_create", 1, writeServiceCreate, readServiceCreate),
	command.KindServiceUpdate:    row("service_update", 1, writeServiceUpdate, readServiceUpdate),
	command.KindServiceDelete:    row("service_delete", 1, writeServiceDelete, readServiceDelete),
	command.KindClusterUpdate:    row("cluster_update", 1, writeClusterUpdate, readClusterUpdate),
	command.KindSwitchSet:        row("switch_set", 1, writeSwitchSet, readSwitchSet),
	command.KindNamespaceCreate:  row("namespace_create", 1, writeNamespaceCreate, readNamespaceCreate),
	command.KindNamespaceUpdate:  row("namespace_update", 1, writeNamespaceUpdate, readNamespaceUpdate),
	command.KindNamespaceDelete:  row("namespace_delete", 1, writeNamespaceDelete, readNamespaceDelete),
	command.KindClusterInit:      row("cluster_init", 1, writeClusterInit, readClusterInit),
	command.KindTermStart:        row("term_start", 1, writeTermStart, readTermStart),
	command.KindDigestCheck:      row("digest_check", 1, writeDigestCheck, readDigestCheck),
	command.KindFeatureLevel:     row("feature_level", 1, writeFeatureLevel, readFeatureLevel),
	command.KindNoOp:             row("no_op", 1, writeNoOp, readNoOp),
	command.KindAuthInit:         row("auth_init", 1, writeAuthInit, readAuthInit),
	command.KindUserCreate:       row("user_create", 1, writeUserCreate, readUserCreate),
	command.KindUserUpdate:       row("user_update", 1, writeUserUpdate, readUserUpdate),
	command.KindUserDelete:       row("user_delete", 1, writeUserDelete, readUserDelete),
	command.KindRoleAdd:          row("role_add", 1, writeRoleAdd, readRoleAdd),
	command.KindRoleRemove:       row("role_remove", 1, writeRoleRemove, readRoleRemove),
	command.KindPermissionAdd:    row("permission_add", 1, writePermissionAdd, readPermissionAdd),
	command.KindPermissionRemove: row("permission_remove", 1, writePermissionRemove, readPermissionRemove),

	command.KindSessionPublish:     row("session_publish", 1, writeSessionPublish, readSessionPublish),
	command.KindSessionClose:       row("session_close", 1, writeSessionClose, readSessionClose),
	command.KindSessionCloseEpochs: row("session_close_epochs", 1, writeSessionCloseEpochs, readSessionCloseEpochs),
}

// KindName is a kind's name as metrics and errors show it, "" for a kind that this build
// does not know.
func KindName(k command.Kind) string {
	if k < command.KindEnd {
		return bodies[k].name
	}
	return ""
}

// EncodeCommand is a command as a log entry holds it. The error, an ErrInvalid, says
// that it holds something that has no encoding: a text that is no UTF-8, metadata out
// of order, more than MaxCommand bytes.
func EncodeCommand(c command.Command) ([]byte, error) {
	if c == nil || bodyOf(c.CommandKind()) == nil {
		return nil, fmt.Errorf("encode command: %T is not a command", c)
	}
	kind := c.CommandKind()
	// One allocation holds the encoder and the bytes of most commands.
	own := new(struct {
		encoder
		first [256]byte
	})
	e := &own.encoder
	e.b = own.first[:0]
	e.uint(1, 1)
	mark := e.begin(protowire.Number(kind))
	bodies[kind].encode(e, c)
	e.end(mark)
	if e.err != nil {
		return nil, e.err
	}
	if len(e.b) > MaxCommand {
		return nil, unencodable("command", strconv.Itoa(len(e.b))+" bytes",
			"the limit is "+strconv.Itoa(MaxCommand))
	}
	return e.b, nil
}

// bodyOf is a kind's row, nil for a kind that this build does not know.
func bodyOf(k command.Kind) *body {
	if k >= command.KindEnd || bodies[k].decode == nil {
		return nil
	}
	return &bodies[k]
}

// DecodeCommand is the inverse of EncodeCommand. Whatever EncodeCommand would not have
// written is an *Error.
func DecodeCommand(b []byte) (command.Command, error) {
	d := newDecoder(string(b))
	c := d.command()
	if d.err != nil {
		return nil, d.err
	}
	return c, nil
}

// command reads the fields of a Command up to the decoder's end.
func (d *decoder) command() command.Command {
	version := d.uint64(1)
	at := d.pos
	tag := d.varint()
	d.pos = at
	if d.err != nil {
		return nil
	}
	kind := tag >> 3
	if kind >= uint64(command.KindEnd) || bodies[kind].decode == nil {
		d.fail("Command", kind, "unknown kind of command")
		return nil
	}
	k := &bodies[kind]
	if version < 1 || version > k.newest {
		d.fail(k.name, 1, fmt.Sprintf("version %d is unknown, the newest known is %d", version, k.newest))
		return nil
	}
	outer, found := d.begin(protowire.Number(kind))
	if !found {
		d.fail(k.name, kind, "is not a message")
		return nil
	}
	c := k.decode(d)
	d.finish(k.name, outer)
	if d.err == nil && d.pos != d.end {
		d.fail("Command", 0, "more than one kind, or an unknown field")
	}
	return c
}
