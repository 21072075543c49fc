package grpcapi

import (
	"errors"
	"hash/maphash"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var registrationSeed = maphash.MakeSeed()

// commitRegistration calls do, which commits a registration of some instances. One that disables an instance anew also ends the enabled=true that a
// hook has given it, so that an application can always take itself out of traffic. Only this node can tell that from the SDK's
// repetition after a reconnect, which the SDK may retry until it gets a response.
func (c *call) commitRegistration(key registry.ServiceKey, specs []registry.Spec, do func() error) error {
	if !slices.ContainsFunc(specs, func(s registry.Spec) bool { return !s.Enabled }) {
		return do()
	}
	before := c.conns.Present(key)
	if err := do(); err != nil {
		return err
	}
	slot, addresses := registrationOf(key, specs)
	again, now := c.conn.Answered(slot) == addresses, c.conns.Present(key)
	for _, spec := range specs {
		was, in := before.Instance(spec.Address).Registered(), now.Instance(spec.Address)
		changes := was != nil && was.Enabled && (was.Session != "" || was.OverGRPC)
		if e := in.Edit(); spec.Enabled || !again && !changes || e == nil || e.Enabled == nil || !*e.Enabled {
			continue
		}
		end := command.Patch{Key: spec.In(key), Named: command.FieldAddress | command.FieldEnabled, Lasting: true}
		if err := c.sessions.Persist(c.noted(), end); err != nil && !errors.Is(err, registry.ErrInstanceNotFound) {
			c.conn.Answer(slot, addresses) // so that the SDK's retry counts as new
			return err
		}
	}
	if c.ctx.Err() == nil {
		c.conn.Answer(slot, addresses)
	}
	return nil
}

// registrationOf stands for what a registration replaces, and for its addresses. A batch with other addresses only repeats
// the instances that stay.
func registrationOf(key registry.ServiceKey, specs []registry.Spec) (slot, addresses uint64) {
	for _, spec := range specs {
		addresses += maphash.Comparable(registrationSeed, spec.Address)
	}
	if slot = maphash.Comparable(registrationSeed, key); !specs[0].Ephemeral {
		slot += addresses
	}
	return slot, addresses
}
