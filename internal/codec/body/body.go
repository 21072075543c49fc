// Package body writes and reads the body of each kind of command, as log.proto describes it.
package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Body is what this build knows of one kind of command: its name in metrics and errors,
// the newest version of its body, and how that is written and read.
type Body struct {
	Name   string
	Newest uint64
	Encode func(*wire.Encoder, command.Command)
	Decode func(*wire.Decoder) command.Command
}

// row is the body of commands of type C. encode is only given commands of that type.
func row[C command.Command](name string, newest uint64, encode func(*wire.Encoder, C), decode func(*wire.Decoder) C) Body {
	return Body{
		Name: name, Newest: newest,
		Encode: func(e *wire.Encoder, c command.Command) { encode(e, c.(C)) },
		Decode: func(d *wire.Decoder) command.Command { return decode(d) },
	}
}

// bodies is the table of all commands, by kind.
var bodies = [command.KindEnd]Body{
	command.KindRegister:         row("register", 3, writeRegister, readRegister),
	command.KindDeregister:       row("deregister", 3, writeDeregister, readDeregister),
	command.KindUpdate:           row("update", 2, writeUpdate, readUpdate),
	command.KindPatch:            row("patch", 3, writePatch, readPatch),
	command.KindMetadataBatch:    row("metadata_batch", 2, writeMetadataBatch, readMetadataBatch),
	command.KindHealthBatch:      row("health_batch", 1, writeHealthBatch, readHealthBatch),
	command.KindProbeBatch:       row("probe_batch", 1, writeProbeBatch, readProbeBatch),
	command.KindEvictBatch:       row("evict_batch", 1, writeEvictBatch, readEvictBatch),
	command.KindServiceCreate:    row("service_create", 2, writeServiceCreate, readServiceCreate),
	command.KindServiceUpdate:    row("service_update", 1, writeServiceUpdate, readServiceUpdate),
	command.KindServiceMinimum:   row("service_minimum", 1, writeServiceMinimum, readServiceMinimum),
	command.KindServiceDelete:    row("service_delete", 1, writeServiceDelete, readServiceDelete),
	command.KindClusterUpdate:    row("cluster_update", 1, writeClusterUpdate, readClusterUpdate),
	command.KindSwitchSet:        row("switch_set", 1, writeSwitchSet, readSwitchSet),
	command.KindNamespaceCreate:  row("namespace_create", 1, writeNamespaceCreate, readNamespaceCreate),
	command.KindNamespaceUpdate:  row("namespace_update", 1, writeNamespaceUpdate, readNamespaceUpdate),
	command.KindNamespaceDelete:  row("namespace_delete", 2, writeNamespaceDelete, readNamespaceDelete),
	command.KindClusterInit:      row("cluster_init", 1, writeClusterInit, readClusterInit),
	command.KindTermStart:        row("term_start", 1, writeTermStart, readTermStart),
	command.KindDigestCheck:      row("digest_check", 1, writeDigestCheck, readDigestCheck),
	command.KindFeatureLevel:     row("feature_level", 1, writeFeatureLevel, readFeatureLevel),
	command.KindMembersSet:       row("members_set", 1, writeMembersSet, readMembersSet),
	command.KindNoOp:             row("no_op", 1, writeNoOp, readNoOp),
	command.KindAuthInit:         row("auth_init", 1, writeAuthInit, readAuthInit),
	command.KindUserCreate:       row("user_create", 1, writeUserCreate, readUserCreate),
	command.KindUserUpdate:       row("user_update", 1, writeUserUpdate, readUserUpdate),
	command.KindUserDelete:       row("user_delete", 1, writeUserDelete, readUserDelete),
	command.KindRoleAdd:          row("role_add", 1, writeRoleAdd, readRoleAdd),
	command.KindRoleRemove:       row("role_remove", 1, writeRoleRemove, readRoleRemove),
	command.KindPermissionAdd:    row("permission_add", 1, writePermissionAdd, readPermissionAdd),
	command.KindPermissionRemove: row("permission_remove", 1, writePermissionRemove, readPermissionRemove),
	command.KindTokenCreate:      row("token_create", 2, writeTokenCreate, readTokenCreate),
	command.KindTokenRevoke:      row("token_revoke", 1, writeTokenRevoke, readTokenRevoke),
	command.KindLogout:           row("logout", 1, writeLogout, readLogout),

	command.KindOverrideSet:    row("override_set", 3, writeOverrideSet, readOverrideSet),
	command.KindOverrideClear:  row("override_clear", 1, writeOverrideClear, readOverrideClear),
	command.KindOverrideExpire: row("override_expire", 1, writeOverrideExpire, readOverrideExpire),

	command.KindSessionPublish:     row("session_publish", 3, writeSessionPublish, readSessionPublish),
	command.KindPublishBatch:       row("publish_batch", 2, writePublishBatch, readPublishBatch),
	command.KindSessionClose:       row("session_close", 1, writeSessionClose, readSessionClose),
	command.KindSessionCloseEpochs: row("session_close_epochs", 1, writeSessionCloseEpochs, readSessionCloseEpochs),
	command.KindChallengeBatch:     row("challenge_batch", 1, writeChallengeBatch, readChallengeBatch),
	command.KindHeartbeatRenew:     row("heartbeat_renew", 1, writeHeartbeatRenew, readHeartbeatRenew),

	command.KindRestoreChunk:  row("restore_chunk", 1, writeRestoreChunk, readRestoreChunk),
	command.KindRestoreSwitch: row("restore_switch", 2, writeRestoreSwitch, readRestoreSwitch),

	command.KindQuotaSet: row("quota_set", 2, writeQuotaSet, readQuotaSet),

	command.KindConfigWrite: row("config_write", 4, writeConfigWrite, readConfigWrite),
	command.KindConfigHold:  row("config_hold", 1, writeConfigHold, readConfigHold),

	command.KindAdminSet: row("admin_set", 1, writeAdminSet, readAdminSet),

	command.KindPersonSet:       row("person_set", 1, writePersonSet, readPersonSet),
	command.KindPermissionAhead: row("permission_ahead", 1, writePermissionAhead, readPermissionAhead),

	command.KindWebhookSubscribe: row("webhook_subscribe", 1, value.WriteSubscribe, value.ReadSubscribe),
	command.KindWebhookAdvance:   row("webhook_advance", 1, writeAdvance, readAdvance),
	command.KindWebhookSighting:  row("webhook_sighting", 1, writeSighting, readSighting),

	command.KindStandingDrain: row("standing_drain", 1, writeStandingDrain, readStandingDrain),
	command.KindFallback:      row("fallback", 1, value.WriteFallback, value.ReadFallback),
	command.KindMirror:        row("mirror", 1, value.WriteMirrorUpdate, value.ReadMirrorUpdate),
	command.KindLend:          row("lend", 1, value.WriteLend, value.ReadLend),
	command.KindKeep:          row("keep", 1, value.WriteKeep, value.ReadKeep),
	command.KindSigningKey:    row("signing_key", 1, value.WriteKeyChange, value.ReadKeyChange),
	command.KindConfigDraft:   row("config_draft", 2, value.WriteDraftChange, value.ReadDraftChange),
	command.KindHostDrain:     row("host_drain", 1, value.WriteHostDrain, value.ReadHostDrain),
	command.KindAuthModeSet:   row("auth_mode_set", 1, writeAuthModeSet, readAuthModeSet),
}

// Of is a kind's row, nil for a kind that this build does not know.
func Of(k command.Kind) *Body {
	if k >= command.KindEnd || bodies[k].Decode == nil {
		return nil
	}
	return &bodies[k]
}
