package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeServiceCreate(e *wire.Encoder, c command.ServiceCreate) {
	value.WriteServiceKey(e, c.Key)
	value.WriteServiceSpec(e, &c.Spec)
	e.Bool(7, c.Ephemeral)
}

func writeServiceUpdate(e *wire.Encoder, c command.ServiceUpdate) {
	value.WriteServiceKey(e, c.Key)
	value.WriteServiceSpec(e, &c.Spec)
}

func writeServiceDelete(e *wire.Encoder, c command.ServiceDelete) {
	value.WriteServiceKey(e, c.Key)
	e.Uint(3, c.IfRevision)
}

func readServiceCreate(d *wire.Decoder) command.ServiceCreate {
	return command.ServiceCreate{Key: value.ReadServiceKey(d), Spec: value.ReadServiceSpec(d), Ephemeral: d.Bool(7)}
}

func readServiceUpdate(d *wire.Decoder) command.ServiceUpdate {
	return command.ServiceUpdate{Key: value.ReadServiceKey(d), Spec: value.ReadServiceSpec(d)}
}

func readServiceDelete(d *wire.Decoder) command.ServiceDelete {
	return command.ServiceDelete{Key: value.ReadServiceKey(d), IfRevision: d.Uint64(3)}
}

func writeClusterUpdate(e *wire.Encoder, c command.ClusterUpdate) {
	value.WriteServiceKey(e, c.Key)
	value.WriteCluster(e, 3, &c.Cluster)
}

func readClusterUpdate(d *wire.Decoder) command.ClusterUpdate {
	c := command.ClusterUpdate{Key: value.ReadServiceKey(d)}
	outer, found := d.Begin(3)
	if !found {
		d.Fail("Cluster", 3, "is missing")
		return c
	}
	c.Cluster = value.ReadCluster(d)
	d.Finish("Cluster", outer)
	return c
}

func writeServiceMinimum(e *wire.Encoder, c command.ServiceMinimum) {
	value.WriteServiceKey(e, c.Key)
	value.WriteMinimum(e, 3, c.MinInstances)
}

func readServiceMinimum(d *wire.Decoder) command.ServiceMinimum {
	return command.ServiceMinimum{Key: value.ReadServiceKey(d), MinInstances: value.ReadMinimum(d, 3)}
}
