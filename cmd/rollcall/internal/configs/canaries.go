package configs

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// publishShare publishes a content as a beta for some of the clients that listen now.
func (s session) publishShare(ctx context.Context, c apiv1.ConfigChange, share configplan.Share) error {
	k := keyOf(c)
	s.awaitReturn(ctx, k)
	history, err := api.List[apiv1.ConfigVersion](ctx, s.API, api.Path("config", "history"), query(k))
	if err != nil {
		return err
	}
	rollout, err := s.rollout(ctx, k, allListeners)
	if err != nil {
		return err
	}
	beta, rule := present(history)[config.BetaName], ""
	if beta.Gray != nil {
		rule = beta.Gray.Rule
	}
	addresses, err := share.Choose(config.Key(k), rule, rollout)
	if err != nil {
		s.noteMistakes(ctx, query(k))
		s.noteRefused(k, rollout)
		s.noteNearMisses(ctx, unheard([]arrival{{step: apiv1.ConfigStep{ConfigKey: k}, rollout: rollout}}))
		return cli.Exitf(cli.ExitDiffers, "%v. Nothing was published", err)
	}
	chosen := config.Beta(strings.Join(addresses, ","))
	c.Gray = new(apiv1.ConfigGray(chosen))
	if c.IfRevision == nil {
		c.IfRevision = &beta.Revision
	}
	o, err := s.prepare(ctx, c)
	if err != nil {
		return err
	}
	if beta.MD5 == config.MD5(c.Content) {
		if err := o.checkWidening(config.Beta(rule), chosen); err != nil {
			return err
		}
	}
	o.moreStops = []string{apiv1.WarnUntried, apiv1.WarnLaterChange}
	return o.publish(ctx, c.Gray, "Published")
}

// checkWidening guards a share of a text that a beta has already. A share that is no wider never replaces or drops a
// lost canary, even without --strict: each retry of a pipeline's step would otherwise try the text on one more replica.
func (o *single) checkWidening(before, after config.Gray) error {
	lost, err := o.checkCanaries()
	if err != nil {
		return err
	}
	old, chosen := before.Addresses(), after.Addresses()
	if len(chosen) > len(old) {
		return nil
	}
	added := 0
	for _, address := range chosen {
		if !slices.Contains(old, address) {
			added++
		}
	}
	if added > 0 || lost && len(chosen) < len(old) {
		return cli.Exitf(cli.ExitDiffers, "nothing was changed: this share is no wider, and would only hide that canaries are lost.\n%s",
			adviceFor(apiv1.WarnLostCanary, o.step()))
	}
	return nil
}

// checkCanaries prints the plan, and reports whether it warns of the canaries of a gray content.
func (o *single) checkCanaries() (lost bool, err error) {
	step := o.step()
	switch {
	case step.Outcome == apiv1.StepRefused && o.given("strict"):
		return false, withForceAdvice(refusalOf(step))
	case step.Outcome == apiv1.StepRefused: // the commit says why
		return false, nil
	}
	o.tell()
	lost = warningOf(step, apiv1.WarnLostCanary) != ""
	if step.Canaries == nil {
		o.Note("Warning: the node runs a release that cannot check canaries. rollcall configs listeners shows who has the gray content.")
	}
	return lost, nil
}

// warningOf is the text of a step's warning with a code, if it has one.
func warningOf(step apiv1.ConfigStep, code string) string {
	for _, w := range step.Warnings {
		if w.Code == code {
			return w.Message
		}
	}
	return ""
}

// checkNoNewLoss compares the steps that a user has agreed to with those of a later plan, because a question can stay open for minutes.
func checkNoNewLoss(shown, now []apiv1.ConfigStep) error {
	for i, step := range now {
		before, after := shown[i].Canaries, step.Canaries
		if before == nil || after == nil {
			continue
		}
		if after.Lost > before.Lost || after.Holders == 0 && before.Holders > 0 {
			return cli.Exitf(cli.ExitDiffers, "nothing was changed, because of what has happened since the plan was shown: %s", warningOf(step, apiv1.WarnLostCanary))
		}
	}
	return nil
}

// recheckCanaries plans again after a question. A script without --strict goes on whatever has become of the canaries.
func (o *single) recheckCanaries(ctx context.Context) error {
	asked := !o.given("yes") && cli.IsTerminal(o.Cmd.InOrStdin())
	if !asked && !o.given("strict") {
		return nil
	}
	shown := o.planned.Steps
	if err := o.plan(ctx); err != nil {
		return err
	}
	return checkNoNewLoss(shown, o.planned.Steps)
}

// confirmCanaries asks only on a terminal, so that scripts go on after the warning. --strict stops without a question.
func (o *single) confirmCanaries(ctx context.Context) error {
	lost, err := o.checkCanaries()
	unasked := o.given("strict") || o.allows(apiv1.WarnLostCanary) || o.given("dry-run") || o.given("draft")
	if err != nil || !lost || unasked || !cli.IsTerminal(o.Cmd.InOrStdin()) {
		return err
	}
	if err := o.Confirm("Give this text to all clients all the same?"); err != nil {
		return err
	}
	return o.recheckCanaries(ctx)
}
