package fsm

import (
	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// genClaimsCommand draws the commands and fields of command.LevelClaims.
func genClaimsCommand(t *rapid.T, f *FSM, s *script) command.Command {
	named := command.Fields(rapid.IntRange(1, int(command.AllFields)).Draw(t, "named"))
	switch rapid.IntRange(0, 9).Draw(t, "claims command") {
	case 0:
		if rapid.Bool().Draw(t, "over gRPC") {
			return command.Register{Service: genServiceKey(t), Spec: genSpec(t), OverGRPC: true}
		}
		return command.Register{Service: genServiceKey(t), Spec: genSpec(t), Named: named}
	case 1:
		return command.Update{Service: genServiceKey(t), Spec: genSpec(t), Named: named}
	case 2:
		p := genPatch(t)
		p.Named, p.Lasting = named, rapid.Bool().Draw(t, "lasting")
		return p
	case 3:
		return command.Deregister{Key: genAddress(t).In(genServiceKey(t)), ByClient: true, ClientIP: genSession(t).ClientIP}
	case 6:
		if rapid.Bool().Draw(t, "lasting batch") {
			return command.MetadataBatch{Service: genServiceKey(t), Delete: rapid.Bool().Draw(t, "delete"), Metadata: genSpec(t).Metadata, Lasting: true}
		}
		until := func() int64 { return s.time + int64(rapid.IntRange(1, 9).Draw(t, "lasts"))*second }
		return command.OverrideSet{Override: registry.Override{
			Key: genAddress(t).In(genServiceKey(t)), Enabled: new(false), Weight: new(2.0), Until: until(), Drain: &registry.Drain{Until: until()},
		}}
	case 4:
		return command.HeartbeatRenew{Key: genAddress(t).In(genServiceKey(t))}
	case 5:
		c := command.ChallengeBatch{Term: genTerm(t, s)}
		for _, open := range f.Challenges() {
			c.Items = append(c.Items, command.ChallengeVerdict{Claim: open.Claim, Index: open.Index, Abandoned: rapid.Bool().Draw(t, "abandoned")})
		}
		return c
	}
	c := command.SessionPublish{
		Session: genSession(t), Service: genServiceKey(t), Batch: rapid.Bool().Draw(t, "batch"),
		Sequence: s.index - uint64(rapid.IntRange(0, 3).Draw(t, "delay")),
		Deadline: s.time + int64(rapid.IntRange(0, 9).Draw(t, "seconds left"))*second,
	}
	for range rapid.IntRange(0, 2).Draw(t, "instances") {
		spec := genSpec(t)
		spec.Ephemeral, spec.InstanceID = true, rapid.SampledFrom([]string{"", "mine"}).Draw(t, "id")
		c.Specs = append(c.Specs, spec)
	}
	if rapid.Bool().Draw(t, "withdraws") {
		c.Withdrawn = []registry.Address{genAddress(t)}
	}
	return c
}
