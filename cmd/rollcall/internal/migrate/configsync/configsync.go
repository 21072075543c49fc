// Package configsync compares the configurations of Nacos with those of rollcall, and copies them to rollcall.
// A ledger in rollcall tells which side has changed, so a run can be killed, restarted or started twice.
package configsync

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxPasses bounds how often a round starts again because someone else wrote first.
const maxPasses = 3

// Options select the configurations.
type Options struct {
	// Name tells the ledgers of several sources apart.
	Name string
	// Namespaces limits the scope; empty means all.
	Namespaces []string
}

// Mode says what a round may do. The zero value only compares.
type Mode struct {
	// Copy writes what is missing or outdated. Overwrite adds what was edited in rollcall, and Delete
	// what was deleted in Nacos.
	Copy, Overwrite, Delete bool
	// Back writes to Nacos what Dubbo's consumers need there.
	Back bool
	// Take has keys that get Nacos' side whatever their state. Keep has keys whose present state in
	// Nacos counts as copied, so that rollcall's is the newer.
	Take, Keep map[apiv1.ConfigKey]bool
	// DryRun reports the writes without making them.
	DryRun bool
}

// Progress starts a count of configurations. step is called concurrently.
type Progress func(label string, total int) (step, end func())

// Item is a configuration that was not equal on both sides.
type Item struct {
	apiv1.ConfigKey
	// State is that before the round.
	State plan.ConfigState `json:"state"`
	// Fields name what differs, if both sides have the key.
	Fields []string `json:"fields,omitempty"`
	Reason string   `json:"reason,omitempty"`
	// Written says that rollcall now has what Nacos has or, if it was unshared, the reverse.
	Written bool `json:"written"`
	// Encrypted says that both sides have the key, and that their contents cannot be compared.
	Encrypted bool `json:"encrypted,omitempty"`
	// Generated marks metadata that Dubbo publishes anew at each start.
	Generated bool `json:"generated,omitempty"`
	// Unread marks a failure to get a content from Nacos.
	Unread bool `json:"-"`
	// Gone marks a key that Nacos lacks, and LeftBehind one that rollcall cannot store and is to do without.
	Gone, LeftBehind bool `json:"-"`
}

// Report is the result of a round.
type Report struct {
	// Total counts the distinct keys of the source, and Equal those that needed no write.
	Total int `json:"total"`
	Equal int `json:"equal"`
	// Items are sorted by key.
	Items []Item `json:"items"`
	// Uncompared names the gray contents that both sides have and Nacos does not hand out.
	Uncompared []string `json:"-"`
	// Keys are those of both sides, and Namespaces those in which the source has any.
	Keys       []apiv1.ConfigKey `json:"-"`
	Namespaces []string          `json:"-"`
}

// Syncer runs rounds. It is not safe for concurrent use.
type Syncer struct {
	opts     Options
	source   source
	target   Rollcall
	hinted   []string
	dataKeys map[uint64]string // by revision
	texts    map[apiv1.ConfigKey]plan.Content
}

// New returns a Syncer for a connected source.
func New(from *nacos.Client, to Rollcall, opts Options) *Syncer {
	return &Syncer{opts: opts, source: source{client: from}, target: to, dataKeys: map[uint64]string{}, texts: map[apiv1.ConfigKey]plan.Content{}}
}

// Hint names namespaces that are in use in the source, which may not list them.
func (s *Syncer) Hint(namespaces []string) { s.hinted = namespaces }

// Round reads both sides and makes the writes that mode allows. After an error the report holds those that were made.
func (s *Syncer) Round(ctx context.Context, mode Mode, progress Progress) (r Report, err error) {
	written := []Item{}
	for range maxPasses {
		writtenKeys := map[apiv1.ConfigKey]bool{}
		for _, item := range written {
			writtenKeys[item.ConfigKey] = true
		}
		r, err = s.pass(ctx, mode, writtenKeys, progress)
		r.Items = append(written, r.Items...)
		written = slices.DeleteFunc(slices.Clone(r.Items), func(item Item) bool { return !item.Written })
		if !lostRace(err) {
			break
		}
	}
	slices.SortStableFunc(r.Items, func(a, b Item) int { return plan.CompareConfigs(a.ConfigKey, b.ConfigKey) })
	return r, err
}

// pass reads rollcall first. What it then reads from Nacos is at least as new as any copy by another run.
func (s *Syncer) pass(ctx context.Context, mode Mode, written map[apiv1.ConfigKey]bool, progress Progress) (r Report, err error) {
	listed, err := s.target.list(ctx, s.opts.Namespaces)
	if err != nil {
		return r, err
	}
	var recorded []string
	for k := range listed {
		if k.Namespace == LedgerNamespace && k.Group == s.opts.Name && (len(s.opts.Namespaces) == 0 || slices.Contains(s.opts.Namespaces, k.DataID)) {
			recorded = append(recorded, k.DataID)
		}
	}
	stamps, err := s.listSource(ctx, recorded)
	if err != nil {
		return r, err
	}
	maps.DeleteFunc(stamps, func(k apiv1.ConfigKey, _ string) bool { return k.Namespace == LedgerNamespace })
	if err := s.source.refresh(ctx, stamps, listed, progress); err != nil {
		return r, err
	}
	r.Total, r.Keys = len(stamps), slices.AppendSeq(slices.Collect(maps.Keys(stamps)), maps.Keys(listed))
	slices.SortFunc(r.Keys, plan.CompareConfigs)
	r.Keys = slices.DeleteFunc(slices.Compact(r.Keys), func(k apiv1.ConfigKey) bool { return k.Namespace == LedgerNamespace })
	byNamespace := map[string][]apiv1.ConfigKey{}
	for _, id := range recorded { // also one that is empty now: its ledger must forget the keys
		byNamespace[id] = nil
	}
	for _, k := range r.Keys {
		if byNamespace[k.Namespace] = append(byNamespace[k.Namespace], k); stamps[k] != "" {
			r.Namespaces = slices.Compact(append(r.Namespaces, k.Namespace))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byNamespace)) {
		n := namespace{Syncer: s, mode: mode, listed: listed, written: written, report: &r}
		if err := n.sync(ctx, id, byNamespace[id], progress); err != nil {
			return r, err
		}
	}
	return r, nil
}

// listSource also looks into the recorded namespaces. Where the source may hide some, it adds all of rollcall's:
// an application that has moved registers in the namespace of its configurations.
func (s *Syncer) listSource(ctx context.Context, recorded []string) (nacos.Stamps, error) {
	more := slices.Clone(recorded)
	if len(s.opts.Namespaces) == 0 && s.source.client.HidesNamespaces() {
		ours, err := api.List[apiv1.Namespace](ctx, s.target.API, api.Path("namespaces"), nil)
		if err != nil {
			return nil, err
		}
		more = append(more, s.hinted...)
		for _, n := range ours {
			more = append(more, n.ID)
		}
	}
	return s.source.client.Configs(ctx, s.opts.Namespaces, more...)
}

// ours completes a summary with the data keys, where either side can have any.
func (s *Syncer) ours(ctx context.Context, summary apiv1.ConfigSummary, theirs plan.Config) (plan.Config, error) {
	c := configOf(summary)
	for name, content := range c.Contents {
		key, known := s.dataKeys[content.Revision]
		if !known && (summary.Encrypted || theirs.Contents[name].DataKey != "") {
			read, err := s.target.version(ctx, summary.ConfigKey, content.Revision)
			if err != nil {
				return c, err
			}
			key, s.dataKeys[content.Revision] = read.EncryptedDataKey, read.EncryptedDataKey
		}
		content.DataKey = key
		c.Contents[name] = content
	}
	return c, nil
}

func lostRace(err error) bool { return api.Status(err) == http.StatusPreconditionFailed }

// refusedKey reports whether rollcall works, but does not take these changes.
func refusedKey(err error) bool {
	e, refused := errors.AsType[*api.Error](err)
	return refused && e.Status != http.StatusUnauthorized && e.Status != http.StatusPreconditionFailed
}
