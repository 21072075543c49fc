package proposer

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestOvertaking_PassesARepeatOnlyIfItIsKnownToBeFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const term = 4
		o := overtaking{window: time.Second}
		screen := func(what string, p Pending, want *registry.Error) []registry.InstanceKey {
			outcomes := make([]peermsg.Outcome, 1)
			held := o.screen(term, []Pending{p}, outcomes)
			if outcomes[0].Err != want {
				t.Errorf("%s: %v, want %v", what, outcomes[0].Err, want)
			}
			return held
		}
		held := screen("a repeat", Pending{Cmd: instance(1), repeatIn: term}, nil)
		screen("a write beside it", Pending{Cmd: instance(1)}, registry.ErrNotLeader)
		o.release(term, held)
		screen("a write after it", Pending{Cmd: instance(1)}, nil)
		screen("a repeat after that", Pending{Cmd: instance(1), repeatIn: term}, errOvertaken)
		screen("another term's", Pending{Cmd: instance(2), repeatIn: term - 1}, errOvertaken)
		time.Sleep(2 * time.Second)
		screen("a late one", Pending{Cmd: instance(2), repeatIn: term}, errOvertaken)
	})
}

func TestOvertaking_CountsAMetadataBatchAsAnUpdate(t *testing.T) {
	const term = 4
	service := instance(1).Service
	only := func(i int) []registry.Target { return []registry.Target{{Address: instance(i).Spec.Address}} }
	for name, c := range map[string]struct {
		batch command.MetadataBatch
		meets bool
	}{
		"the instance":     {command.MetadataBatch{Service: service, Targets: only(1)}, true},
		"another instance": {command.MetadataBatch{Service: service, Targets: only(2)}, false},
		"the service":      {command.MetadataBatch{Service: service}, true},
		"another service":  {command.MetadataBatch{Service: registry.NewServiceKey("public", "", "other")}, false},
	} {
		batch, repeat := Pending{Cmd: c.batch}, Pending{Cmd: instance(1), repeatIn: term}
		for refusal, order := range map[*registry.Error][]Pending{errOvertaken: {batch, repeat}, registry.ErrNotLeader: {repeat, batch}} {
			if !c.meets {
				refusal = nil
			}
			o, outcomes := overtaking{window: time.Hour}, make([]peermsg.Outcome, 2)
			if o.screen(term, order, outcomes); outcomes[0].Err != nil || outcomes[1].Err != refusal {
				t.Errorf("%s: %v and %v, want nil and %v", name, outcomes[0].Err, outcomes[1].Err, refusal)
			}
		}
	}
}
