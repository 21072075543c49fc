package configsync

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// namespace is one pass over one namespace.
type namespace struct {
	*Syncer
	mode    Mode
	listed  map[apiv1.ConfigKey]apiv1.ConfigSummary
	written map[apiv1.ConfigKey]bool // by earlier passes of the round
	report  *Report
	ledger  *ledger
	entries map[string]string // what the ledger should hold
}

// pair is a key on both sides.
type pair struct {
	Item
	theirs reading
	// ours leaves out the gray contents that Nacos has but does not hand out; lacking names those that rollcall lacks too.
	ours    plan.Config
	lacking []string
	// entry is what the ledger should hold unless the key is written.
	entry string
}

func (n *namespace) sync(ctx context.Context, id string, keys []apiv1.ConfigKey, progress Progress) (err error) {
	key := apiv1.ConfigKey{Namespace: LedgerNamespace, Group: n.opts.Name, DataID: asDataID(id)}
	if n.ledger, err = n.target.readLedger(ctx, key, n.listed); err != nil {
		return err
	}
	n.entries = map[string]string{}
	var due []pair
	for _, k := range keys {
		base := n.ledger.stored[entryOf(k)]
		p, err := n.examine(ctx, k, base)
		if err != nil {
			return err
		}
		if record(n.entries, k, p.entry); n.writes(p) {
			due = append(due, p)
		} else {
			n.add(p)
		}
	}
	return n.writeAll(ctx, due, progress)
}

// examine finds the state of a key. It trusts the cache only for a state that leads to no write.
func (n *namespace) examine(ctx context.Context, k apiv1.ConfigKey, base string) (p pair, err error) {
	if shared, err := n.share(ctx, k, base); err != nil {
		return p, err
	} else if shared != nil {
		return *shared, nil
	}
	cached, listed := n.source.readings[k]
	if n.mode.Keep[k] && cached.refusal == nil {
		base = cached.Digest()
	}
	if !listed && !n.mode.Take[k] && (base == "" || isEncryptedEntry(base)) {
		return pair{Item: Item{ConfigKey: k, State: plan.ConfigEqual}}, nil // rollcall's own
	}
	if p, err = n.judge(ctx, k, base, cached); err != nil || listed && !n.writes(p) {
		return p, err
	}
	current, err := n.source.current(ctx, k)
	if err != nil {
		return p, err
	}
	if p, err = n.judge(ctx, k, base, current); err != nil || p.State != plan.ConfigDeleted {
		return p, err
	}
	deleted, err := n.source.client.WasDeleted(ctx, k)
	if err != nil && !nacos.IsRefusal(err) {
		return p, err
	}
	if !deleted {
		p.State, p.Reason = plan.ConfigConflict, "Nacos lacks it, and its history shows no deletion"
	}
	return p, nil
}

func (n *namespace) judge(ctx context.Context, k apiv1.ConfigKey, base string, theirs reading) (p pair, err error) {
	p = pair{Item: Item{ConfigKey: k, Unread: theirs.refusal != nil}, theirs: theirs, entry: base}
	p.Gone = !p.Unread && len(theirs.Contents) == 0
	p.Generated = !p.Unread && plan.DubboMetadata(k, theirs.Contents[""].Text)
	if p.ours, err = n.ours(ctx, n.listed[k], theirs.Config); err != nil {
		return p, err
	}
	for _, name := range theirs.UnreadGrays {
		if _, found := p.ours.Contents[name]; !found {
			p.lacking = append(p.lacking, name)
		}
		delete(p.ours.Contents, name)
	}
	p.State, p.Fields = plan.StateOf(base, theirs.Digest(), p.ours.Digest()), plan.DifferingFields(theirs.Config, p.ours)
	switch {
	case errors.Is(theirs.refusal, nacos.ErrDecrypted) && len(p.ours.Contents) > 0:
		if present := encryptedEntry(theirs.Ciphertext, p.ours.Contents[""].Revision); changedOnlyInNacos(base, present) {
			p.State, p.Reason = plan.ConfigFailed, "it changed in Nacos after it was published to rollcall, and "+theirs.refusal.Error()
		} else {
			p.State, p.Reason, p.Encrypted, p.entry = plan.ConfigEdited, "it is encrypted, so it cannot be compared", true, present
		}
	case theirs.refusal != nil:
		p.State, p.Reason = plan.ConfigFailed, theirs.refusal.Error()
	case p.State == plan.ConfigMissing || p.State == plan.ConfigOutdated || n.writes(p) && len(theirs.Contents) > 0:
		if err := validate(k, theirs.Config); err != nil {
			p.State, p.Reason = plan.ConfigFailed, err.Error()
		} else if len(p.ours.Contents) == 0 && p.State != plan.ConfigMissing {
			p.Reason = "deleted in rollcall"
		}
	case p.State == plan.ConfigEqual:
		p.entry = theirs.Digest()
	case len(p.ours.Contents) == 0 && validate(k, theirs.Config) != nil:
		p.Reason, p.LeftBehind = "left behind, since rollcall cannot store it", true
	case len(p.ours.Contents) == 0:
		p.Reason = "deleted in rollcall"
	case len(theirs.Contents) == 0:
		p.Reason = "deleted in Nacos"
	}
	return p, nil
}

func (n *namespace) writes(p pair) bool {
	if n.mode.Take[p.ConfigKey] {
		return p.State != plan.ConfigEqual && p.State != plan.ConfigFailed && !p.Unread
	}
	switch p.State {
	case plan.ConfigMissing, plan.ConfigOutdated:
		return n.mode.Copy
	case plan.ConfigDeleted:
		return n.mode.Delete
	case plan.ConfigEdited, plan.ConfigConflict:
		return n.mode.Overwrite && len(p.theirs.Contents) > 0
	}
	return false
}

// add reports a key, and the gray contents that stay behind unless rollcall has some of their names.
func (n *namespace) add(p pair) {
	if p.State != plan.ConfigEqual {
		n.report.Items = append(n.report.Items, p.Item)
	} else if len(p.theirs.Contents) > 0 && len(p.lacking) == 0 && !n.written[p.ConfigKey] {
		n.report.Equal++
	}
	for _, name := range p.theirs.UnreadGrays {
		if !slices.Contains(p.lacking, name) {
			n.report.Uncompared = append(n.report.Uncompared, p.ConfigKey.String()+" "+name)
		}
	}
	if len(p.lacking) > 0 {
		reason := "Nacos does not hand out these gray contents: " + strings.Join(p.lacking, ", ")
		switch {
		case p.theirs.InBeta:
			reason += "; this host gets the beta content instead, so import from a host that is not in betaIps"
		case config.Encrypted(p.DataID):
			reason += "; end them in Nacos, or publish them from a client with the encryption plug-in"
		default:
			reason += "; end them in Nacos, or publish them with rollcall configs set"
		}
		n.report.Items = append(n.report.Items, Item{ConfigKey: p.ConfigKey, State: plan.ConfigFailed, Reason: reason, Unread: true})
	}
}

func (n *namespace) writeAll(ctx context.Context, due []pair, progress Progress) error {
	step, end := progress("writing", len(due))
	defer end()
	// The ledger goes with each batch, and may grow to the limit of a content.
	for _, batch := range config.Split(due, pair.load, config.Load{Ops: 1, Bytes: config.MaxContent}) {
		if err := n.write(ctx, batch); err != nil {
			return err
		}
		for range batch {
			step()
		}
	}
	if !n.mode.Copy && len(n.mode.Keep) == 0 || maps.Equal(n.entries, n.ledger.stored) {
		return nil
	}
	return n.commit(ctx, nil)
}

func (p pair) load() (sum config.Load) {
	for _, change := range changesOf(p.ConfigKey, p.theirs.Config, p.ours) {
		sum = sum.Plus(configplan.SizeOf(change))
	}
	return sum
}

// write writes a batch. It halves one that rollcall refuses, until the keys to blame are alone.
func (n *namespace) write(ctx context.Context, batch []pair) error {
	err := n.commit(ctx, batch)
	switch {
	case err != nil && !refusedKey(err):
		return err
	case err != nil && len(batch) > 1:
		if err := n.write(ctx, batch[:len(batch)/2]); err != nil {
			return err
		}
		return n.write(ctx, batch[len(batch)/2:])
	}
	for _, p := range batch {
		if p.Written = err == nil; !p.Written {
			p.State, p.Reason = plan.ConfigFailed, err.Error()
		}
		n.add(p)
	}
	return nil
}

// commit writes a batch together with the ledger.
func (n *namespace) commit(ctx context.Context, batch []pair) error {
	if n.mode.DryRun {
		return nil
	}
	entries := maps.Clone(n.entries)
	var changes []apiv1.ConfigChange
	for _, p := range batch {
		changes = append(changes, changesOf(p.ConfigKey, p.theirs.Config, p.ours)...)
		record(entries, p.ConfigKey, p.theirs.Digest())
	}
	result, err := n.target.write(ctx, append(changes, n.ledger.change(entries)), "import from "+n.source.client.Product())
	if err != nil {
		return err
	}
	if len(result.Revisions) != len(changes)+1 {
		return errors.New("rollcall did not return a revision for each change")
	}
	n.entries, n.ledger.stored, n.ledger.revision = entries, entries, result.Revisions[len(changes)]
	return nil
}
