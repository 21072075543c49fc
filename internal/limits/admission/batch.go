package admission

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// batchTicket stands for the admitted publishes of a batch.
type batchTicket struct {
	admitted command.PublishBatch
	tickets  []Ticket
	refusals []*registry.Error // for each publish of the original; nil if all were admitted
}

// AdmitBatch decides on each publish of a batch in turn, as Admit does, and with lowDisk refuses all
// but Upkeep. The ticket's Amended leaves out the refused ones, and its Refusals names them.
//
// The error is set if none was admitted. It is a final refusal if there is one, so that the leader
// knows that it has to confirm its leadership.
func (g *Gate) AdmitBatch(c command.PublishBatch, lowDisk bool) (Ticket, *registry.Error) {
	b := &batchTicket{admitted: command.PublishBatch{Publishes: make([]command.SessionPublish, 0, len(c.Publishes))}}
	var worst *registry.Error
	ahead := int64(0)
	for i := range c.Publishes {
		ticket, err := Ticket{}, registry.ErrDiskFull
		if one := command.Command(c.Publishes[i]); !lowDisk || g.Upkeep(one) {
			ticket, err = g.admit(one, ahead)
		}
		if err == nil {
			b.admitted.Publishes, b.tickets = append(b.admitted.Publishes, c.Publishes[i]), append(b.tickets, ticket)
			ahead += ticket.adds + ticket.unchecked
			continue
		}
		if b.refusals == nil {
			b.refusals = make([]*registry.Error, len(c.Publishes))
		}
		if b.refusals[i] = err; worst == nil || err.Is(registry.ErrTooManyInstances) {
			worst = err
		}
	}
	if len(b.tickets) > 0 {
		worst = nil
	}
	return Ticket{batch: b}, worst
}

// Refusals is command.Result.Refusals for the command that was presented to the gate, given those of
// the command that it admitted.
func (t Ticket) Refusals(applied []*registry.Error) []*registry.Error {
	if t.batch == nil || t.batch.refusals == nil {
		return applied
	}
	all := slices.Clone(t.batch.refusals)
	for i := range all {
		if all[i] == nil && len(applied) > 0 {
			all[i], applied = applied[0], applied[1:]
		}
	}
	return all
}
