package configsync

import (
	"context"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// share handles a key that Dubbo writes on both sides. It reports or writes what Nacos lacks, and
// returns the pair for rollcall's side. That is nil for a key that follows the ordinary rules.
func (n *namespace) share(ctx context.Context, k apiv1.ConfigKey, base string) (*pair, error) {
	if !plan.MayShare(k) || n.mode.Take[k] {
		return nil, nil
	}
	ours, theirs := configOf(n.listed[k]), n.source.readings[k]
	formal, found := ours.Contents[""]
	firstCopy := !found && (base == "" && !n.mode.Keep[k] || validate(k, theirs.Config) != nil)
	if firstCopy || len(ours.Contents) > 1 || formal.MD5 == theirs.Contents[""].MD5 {
		return nil, nil
	}
	text, err := n.text(ctx, k, formal.Revision)
	if err != nil {
		return nil, err
	}
	shared, ok := plan.Share(k, theirs.Contents[""].Text, text)
	if len(shared.NacosLacks)+len(shared.RollcallLacks) > 0 { // no write rests on the cache
		theirs, err = n.source.current(ctx, k)
		shared, ok = plan.Share(k, theirs.Contents[""].Text, text)
	}
	if err != nil || !ok || theirs.refusal != nil || len(theirs.Contents)+len(theirs.UnreadGrays) > 1 {
		return nil, err
	}
	p := &pair{Item: Item{ConfigKey: k, State: plan.ConfigEqual}, ours: ours, entry: base}
	switch {
	case len(shared.RollcallLacks) > 0:
		p.State, p.Reason = plan.ConfigOutdated, "rollcall lacks the Dubbo provider "+strings.Join(shared.RollcallLacks, ", ")
		p.theirs.Attributes, p.theirs.Contents = theirs.Attributes, map[string]plan.Content{"": {Text: shared.Text, MD5: config.MD5(shared.Text)}}
	case len(shared.NacosLacks) == 0:
		p.theirs = theirs // counts as equal
	}
	if len(shared.NacosLacks) == 0 {
		return p, nil
	}
	if len(theirs.Contents) == 0 {
		theirs.Attributes = ours.Attributes
	}
	return p, n.carryBack(ctx, k, theirs.Config, shared)
}

// carryBack leaves a refused write, such as one that lost against a provider's own, to the next round.
func (n *namespace) carryBack(ctx context.Context, k apiv1.ConfigKey, theirs plan.Config, shared plan.Shared) error {
	item := Item{ConfigKey: k, State: plan.ConfigUnshared, Reason: strings.Join(shared.NacosLacks, ", "), Written: n.mode.Back}
	if n.mode.Back && !n.mode.DryRun {
		if err := n.source.client.Swap(ctx, k, theirs, shared.Text); nacos.IsRefusal(err) {
			item.Written, item.Reason = false, item.Reason+"; "+err.Error()
		} else if err != nil {
			return err
		}
	}
	n.report.Items = append(n.report.Items, item)
	return nil
}

// text returns a formal content of rollcall, and remembers the latest of each key. Revision 0 is absent.
func (s *Syncer) text(ctx context.Context, k apiv1.ConfigKey, revision uint64) (string, error) {
	if revision == 0 {
		delete(s.texts, k)
	} else if s.texts[k].Revision != revision {
		read, err := s.target.version(ctx, k, revision)
		if err != nil {
			return "", err
		}
		s.texts[k] = plan.Content{Text: read.Content, Revision: revision}
	}
	return s.texts[k].Text, nil
}
