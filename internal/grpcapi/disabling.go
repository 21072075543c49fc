package grpcapi

import (
	"errors"
	"hash/maphash"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var registrationSeed = maphash.MakeSeed()

// commitRegistration calls do, which commits a registration. Unless one of its instances is disabled, that is all.
//
// A deployment script may have enabled the instance through the Nacos API, and such an edit outlasts registrations. An application
// must still be able to take itself out of traffic, so a registration that newly disables an instance also ends that edit.
// An SDK's repetition after a reconnect must not end it, and only this node can tell the two apart.
func (c *call) commitRegistration(key registry.ServiceKey, specs []registry.Spec, do func() error) error {
	if !slices.ContainsFunc(specs, func(s registry.Spec) bool { return !s.Enabled }) {
		return do()
	}
	before := c.conns.Present(key)
	if err := do(); err != nil {
		return err
	}
	target, addresses := registrationOf(key, specs)
	again, now := c.conn.LastRegistration(target) == addresses, c.conns.Present(key)
	for _, spec := range specs {
		was, in := before.Instance(spec.Address).Registered(), now.Instance(spec.Address)
		changes := was != nil && was.Enabled && (was.Session != "" || was.OverGRPC)
		if e := in.Edit(); spec.Enabled || !again && !changes || e == nil || e.Enabled == nil || !*e.Enabled {
			continue
		}
		end := command.Patch{Key: spec.In(key), Named: command.FieldAddress | command.FieldEnabled, Lasting: true}
		if err := c.sessions.Persist(c.noted(), end); err != nil && !errors.Is(err, registry.ErrInstanceNotFound) {
			c.conn.RememberRegistration(target, addresses) // so that the SDK's retry counts as new
			return err
		}
	}
	if c.ctx.Err() == nil {
		c.conn.RememberRegistration(target, addresses)
	}
	return nil
}

// registrationOf stands for what a registration replaces, and for its addresses. A batch with other addresses only repeats
// the instances that stay.
func registrationOf(key registry.ServiceKey, specs []registry.Spec) (target, addresses uint64) {
	for _, spec := range specs {
		addresses += maphash.Comparable(registrationSeed, spec.Address)
	}
	if target = maphash.Comparable(registrationSeed, key); !specs[0].Ephemeral {
		target += addresses
	}
	return target, addresses
}
