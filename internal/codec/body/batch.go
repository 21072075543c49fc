package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeHealthBatch(e *wire.Encoder, c command.HealthBatch) {
	e.Uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.Begin(2)
		e.Uint(1, uint64(item.Lease))
		value.WritePosition(e, 2, item.Grant)
		e.Bool(4, item.Healthy)
		e.End(mark)
	}
}

func readHealthBatch(d *wire.Decoder) command.HealthBatch {
	c := command.HealthBatch{Term: d.Uint64(1)}
	if n := d.Count(2); n > 0 {
		c.Items = make([]command.HealthItem, 0, n)
		for range n {
			outer, _ := d.Begin(2)
			c.Items = append(c.Items, command.HealthItem{Lease: d.Uint32(1), Grant: value.ReadPosition(d, 2), Healthy: d.Bool(4)})
			d.Finish("HealthItem", outer)
		}
	}
	return c
}

func writeProbeBatch(e *wire.Encoder, c command.ProbeBatch) {
	e.Uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.Begin(2)
		value.WriteInstanceKey(e, item.Key)
		value.WritePosition(e, 6, item.Generation)
		e.Bool(8, item.Healthy)
		e.End(mark)
	}
}

func readProbeBatch(d *wire.Decoder) command.ProbeBatch {
	c := command.ProbeBatch{Term: d.Uint64(1)}
	if n := d.Count(2); n > 0 {
		c.Items = make([]command.ProbeItem, 0, n)
		for range n {
			outer, _ := d.Begin(2)
			item := command.ProbeItem{Key: value.ReadInstanceKey(d), Generation: value.ReadPosition(d, 6), Healthy: d.Bool(8)}
			c.Items = append(c.Items, item)
			d.Finish("ProbeItem", outer)
		}
	}
	return c
}

func writeEvictBatch(e *wire.Encoder, c command.EvictBatch) {
	e.Uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.Begin(2)
		e.Uint(1, uint64(item.Number))
		value.WritePosition(e, 2, item.Grant)
		e.End(mark)
	}
}

func readEvictBatch(d *wire.Decoder) command.EvictBatch {
	c := command.EvictBatch{Term: d.Uint64(1)}
	if n := d.Count(2); n > 0 {
		c.Items = make([]registry.LeaseRef, 0, n)
		for range n {
			outer, _ := d.Begin(2)
			c.Items = append(c.Items, registry.LeaseRef{Number: d.Uint32(1), Grant: value.ReadPosition(d, 2)})
			d.Finish("LeaseRef", outer)
		}
	}
	return c
}
