// Package apply carries out commands on the replicated state: what each means is written at
// its type in registry. It is pure: the same entries on the same state make the same state
// and the same results on every node, however Raft cuts them into batches. It holds no lock
// and starts no goroutine; its caller guards the state.
package apply

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// commands is the table of all commands there are, by kind, one function for each; what
// they do is written at the types in registry.
var commands = [command.KindEnd]func(*Tx, command.Command) command.Result{
	command.KindRegister:         on((*Tx).register),
	command.KindDeregister:       on((*Tx).deregister),
	command.KindUpdate:           on((*Tx).update),
	command.KindPatch:            on((*Tx).patch),
	command.KindMetadataBatch:    on((*Tx).metadataBatch),
	command.KindHealthBatch:      on((*Tx).healthBatch),
	command.KindProbeBatch:       on((*Tx).probeBatch),
	command.KindEvictBatch:       on((*Tx).evictBatch),
	command.KindServiceCreate:    on((*Tx).serviceCreate),
	command.KindServiceUpdate:    on((*Tx).serviceUpdate),
	command.KindServiceDelete:    on((*Tx).serviceDelete),
	command.KindClusterUpdate:    on((*Tx).clusterUpdate),
	command.KindSwitchSet:        on((*Tx).switchSet),
	command.KindNamespaceCreate:  on((*Tx).namespaceCreate),
	command.KindNamespaceUpdate:  on((*Tx).namespaceUpdate),
	command.KindNamespaceDelete:  on((*Tx).namespaceDelete),
	command.KindClusterInit:      on((*Tx).clusterInit),
	command.KindTermStart:        on((*Tx).termStart),
	command.KindDigestCheck:      on(digestCheck),
	command.KindFeatureLevel:     on((*Tx).featureLevel),
	command.KindNoOp:             on(noOp),
	command.KindAuthInit:         (*Tx).accounts,
	command.KindUserCreate:       (*Tx).accounts,
	command.KindUserUpdate:       (*Tx).accounts,
	command.KindUserDelete:       (*Tx).accounts,
	command.KindRoleAdd:          (*Tx).accounts,
	command.KindRoleRemove:       (*Tx).accounts,
	command.KindPermissionAdd:    (*Tx).accounts,
	command.KindPermissionRemove: (*Tx).accounts,

	command.KindSessionPublish:     on(sessionPublish),
	command.KindSessionClose:       on(sessionClose),
	command.KindSessionCloseEpochs: on(sessionCloseEpochs),
}

// on makes a row of a function for commands of type C.
func on[C command.Command](do func(*Tx, C) command.Result) func(*Tx, command.Command) command.Result {
	return func(t *Tx, c command.Command) command.Result { return do(t, c.(C)) }
}

// apply carries out one command.
func (t *Tx) apply(c command.Command) command.Result {
	do := commands[t.kind]
	if do == nil {
		// The decoder makes no other types: going on would let replicas drift apart.
		panic(fmt.Sprintf("apply entry %d: command of type %T has no function", t.index, c))
	}
	if need := t.kind.Level(); need > t.state.Globals.Level {
		return t.refuse(registry.ErrUnsupported.Because(fmt.Sprintf("%s needs feature level %d, the cluster's is %d",
			codec.KindName(t.kind), need, t.state.Globals.Level)))
	}
	return do(t, c)
}

func noOp(t *Tx, _ command.NoOp) command.Result { return t.done(false) }

func digestCheck(t *Tx, c command.DigestCheck) command.Result {
	t.told.DigestChecked(c)
	return t.done(false)
}

// Known tells whether there is a function for a kind of command.
func Known(k command.Kind) bool { return k < command.KindEnd && commands[k] != nil }
