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
	if hidesLoss(o.step(), config.Beta(rule), chosen) {
		return cli.Exitf(cli.ExitDiffers, "nothing was changed: this share is no wider, and would only hide that %s.\n%s",
			warningOf(o.step(), apiv1.WarnLostCanary), remedy(apiv1.WarnLostCanary, o.step()))
	}
	return o.publish(ctx, c.Gray, "Published")
}

// hidesLoss reports whether a share that is no wider would replace or drop a lost canary. Such a choice is never made,
// also if the loss is allowed: each retry of a pipeline's step would otherwise try the text on one more replica.
func hidesLoss(step apiv1.ConfigStep, before, after config.Gray) bool {
	old, chosen := before.Addresses(), after.Addresses()
	return warningOf(step, apiv1.WarnLostCanary) != "" && len(chosen) <= len(old) && !slices.Equal(old, chosen)
}
