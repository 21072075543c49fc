package proposer

import (
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var errOvertaken = registry.ErrUncertain.Because("outcome unknown: the leader was replaced, and the instance may have been changed since")

// effects are what writes do to an instance.
type effects uint8

const (
	sets effects = 1 << iota
	removes
	overrides
)

// undoes is what a repeat of the command would undo. A session only changes its own claims, and must have its set
// published in the end.
func undoes(cmd command.Command) effects {
	switch c := command.Open(cmd).Command.(type) {
	case command.Register:
		if !c.FromBeat {
			return sets | removes
		}
	case command.Deregister:
		return sets | overrides
	}
	return 0
}

// allOf is the key that stands for every instance of a service.
func allOf(service registry.ServiceKey) registry.InstanceKey {
	return registry.InstanceKey{Service: service}
}

// eachEffect visits the instances that a command names.
func eachEffect(cmd command.Command, visit func(registry.InstanceKey, effects)) {
	key, _ := command.KeyOf(cmd)
	switch c := command.Open(cmd).Command.(type) {
	case command.Register:
		if !c.FromBeat {
			visit(key, sets)
		}
	case command.Update, command.Patch:
		visit(key, sets)
	case command.Deregister:
		visit(key, removes)
	case command.MetadataBatch:
		if len(c.Targets) == 0 {
			visit(allOf(c.Service), sets)
		}
		for _, target := range c.Targets {
			visit(target.In(c.Service), sets)
		}
	case command.OverrideSet:
		visit(c.Override.Key, overrides)
	case command.HostDrain:
		for _, key := range c.Keys {
			if !c.End {
				visit(key, overrides)
			}
		}
	case command.SessionPublish:
		for i := range c.Specs {
			visit(c.Specs[i].In(c.Service), sets)
		}
	case command.PublishBatch:
		for i := range c.Publishes {
			eachEffect(c.Publishes[i], visit)
		}
	}
}

// overtaking keeps a repeat from undoing a write that reached the new leader before it. The state cannot show
// these: an identical registration leaves no trace there. Safe for concurrent use.
// The notes begin with the new term, so a repeat can still follow a write that the old leader committed while the
// first copy was stalled. That is linearizable: the first copy never took effect, and its caller is still waiting.
type overtaking struct {
	// window is for how long after a term's first write a repeat can arrive.
	window time.Duration

	mu    sync.Mutex
	term  uint64
	began time.Time
	keys  map[registry.InstanceKey]written // nil after the window
}

// written is what a term's writes have asked of an instance.
type written struct {
	effects effects
	// repeating says that a repeat is on its way to the log, which nothing may pass.
	repeating bool
}

// screen notes the commands that the leader of term has received, and gives a fault to those that must not be proposed
// now. It returns the keys of the repeats that may, for release.
func (o *overtaking) screen(term uint64, commands []Pending, outcomes []peermsg.Outcome) (held []registry.InstanceKey) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if term > o.term {
		o.term, o.began, o.keys = term, time.Now(), make(map[registry.InstanceKey]written)
	} else if o.keys != nil && time.Since(o.began) > o.window {
		o.keys = nil
	}
	for i := range commands {
		p := &commands[i]
		if outcomes[i].Err = o.fault(term, p); outcomes[i].Err != nil || o.keys == nil {
			continue
		}
		eachEffect(p.Cmd, func(key registry.InstanceKey, e effects) {
			if o.keys[key] = (written{o.keys[key].effects | e, p.repeatIn != 0}); p.repeatIn != 0 {
				held = append(held, key)
			}
		})
	}
	return held
}

func (o *overtaking) fault(term uint64, p *Pending) (fault *registry.Error) {
	if p.repeatIn != 0 {
		key, _ := command.KeyOf(p.Cmd)
		since := o.keys[key].effects | o.keys[allOf(key.Service)].effects
		if p.repeatIn != term || term != o.term || o.keys == nil || since&undoes(p.Cmd) != 0 {
			return errOvertaken
		}
	}
	if o.keys != nil {
		eachEffect(p.Cmd, func(key registry.InstanceKey, _ effects) {
			if o.repeating(key) {
				fault = registry.ErrNotLeader // its router tries again
			}
		})
	}
	return fault
}

func (o *overtaking) repeating(key registry.InstanceKey) bool {
	if key != allOf(key.Service) {
		return o.keys[key].repeating
	}
	for other, w := range o.keys {
		if w.repeating && other.Service == key.Service {
			return true
		}
	}
	return false
}

// release lets other writes follow the repeats that screen has passed in term.
func (o *overtaking) release(term uint64, held []registry.InstanceKey) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if term != o.term || o.keys == nil {
		return
	}
	for _, key := range held {
		o.keys[key] = written{effects: o.keys[key].effects}
	}
}
