package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeSessionPublish(e *wire.Encoder, c command.SessionPublish) {
	mark := e.Begin(1)
	value.WriteSessionInfo(e, &c.Session)
	e.End(mark)
	e.Str(2, c.Service.Namespace)
	e.Str(3, c.Service.Grouped)
	for i := range c.Specs {
		mark := e.Begin(4)
		value.WriteSpec(e, &c.Specs[i])
		e.End(mark)
	}
	e.Uint(5, c.Sequence)
	value.WriteAddresses(e, 6, c.Withdrawn)
	e.Bool(7, c.Batch)
	e.Int(8, c.Deadline)
	writeCall(e, 9, c.Call)
}

func readSessionPublish(d *wire.Decoder) (c command.SessionPublish) {
	outer, found := d.Begin(1)
	if !found {
		d.Fail("SessionInfo", 1, "is missing")
		return c
	}
	c.Session = value.ReadSessionInfo(d)
	d.Finish("SessionInfo", outer)
	c.Service = registry.ServiceKey{Namespace: d.Str(2), Grouped: d.Str(3)}
	if n := d.Count(4); n > 0 {
		c.Specs = make([]registry.Spec, n)
		for i := range c.Specs {
			outer, _ := d.Begin(4)
			value.ReadSpec(d, &c.Specs[i])
			d.Finish("Spec", outer)
		}
	}
	c.Sequence, c.Withdrawn, c.Batch, c.Deadline = d.Uint64(5), value.ReadAddresses(d, 6), d.Bool(7), d.Int(8)
	c.Call = readCall(d, 9)
	return c
}

func writePublishBatch(e *wire.Encoder, c command.PublishBatch) {
	for i := range c.Publishes {
		mark := e.Begin(1)
		writeSessionPublish(e, c.Publishes[i])
		e.End(mark)
	}
}

func readPublishBatch(d *wire.Decoder) (c command.PublishBatch) {
	// The slice grows with what was read: an empty message takes two bytes, and a publish hundreds.
	for n := d.Count(1); n > 0 && d.Err == nil; n-- {
		outer, _ := d.Begin(1)
		c.Publishes = append(c.Publishes, readSessionPublish(d))
		d.Finish("SessionPublish", outer)
	}
	return c
}

func writeSessionClose(e *wire.Encoder, c command.SessionClose) {
	e.Uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.Begin(2)
		e.Str(1, item.ID)
		e.Uint(2, item.Published)
		e.End(mark)
	}
	e.Bool(3, c.Lost)
}

func readSessionClose(d *wire.Decoder) command.SessionClose {
	c := command.SessionClose{Term: d.Uint64(1)}
	if n := d.Count(2); n > 0 {
		c.Items = make([]registry.SessionRef, 0, n)
		for range n {
			outer, _ := d.Begin(2)
			c.Items = append(c.Items, registry.SessionRef{ID: d.Str(1), Published: d.Uint64(2)})
			d.Finish("SessionRef", outer)
		}
	}
	c.Lost = d.Bool(3)
	return c
}

func writeSessionCloseEpochs(e *wire.Encoder, c command.SessionCloseEpochs) {
	e.Str(1, c.Node)
	e.Uint(2, c.Epoch)
}

func readSessionCloseEpochs(d *wire.Decoder) command.SessionCloseEpochs {
	return command.SessionCloseEpochs{Node: d.Str(1), Epoch: d.Uint64(2)}
}

func writeChallengeBatch(e *wire.Encoder, c command.ChallengeBatch) {
	e.Uint(1, c.Term)
	for _, item := range c.Items {
		mark := e.Begin(2)
		value.WriteClaim(e, item.Claim)
		e.Uint(7, item.Index)
		e.Bool(8, item.Abandoned)
		e.End(mark)
	}
}

func readChallengeBatch(d *wire.Decoder) command.ChallengeBatch {
	c := command.ChallengeBatch{Term: d.Uint64(1)}
	for range d.Count(2) {
		outer, _ := d.Begin(2)
		c.Items = append(c.Items, command.ChallengeVerdict{Claim: value.ReadClaim(d), Index: d.Uint64(7), Abandoned: d.Bool(8)})
		d.Finish("ChallengeVerdict", outer)
	}
	return c
}

func writeHeartbeatRenew(e *wire.Encoder, c command.HeartbeatRenew) { value.WriteInstanceKey(e, c.Key) }

func readHeartbeatRenew(d *wire.Decoder) command.HeartbeatRenew {
	return command.HeartbeatRenew{Key: value.ReadInstanceKey(d)}
}
