package state

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// builder makes a state out of the records of a snapshot. It trusts none of them.
type builder struct {
	header  codec.SnapshotHeader
	state   *State
	texts   intern.Table
	records uint64

	last      codec.RecordKind
	service   *registry.Service // whose instances are being read
	instances []*registry.Instance
	services  []*registry.Service // as they were read, without overrides
	accounts  account.Accounts
	session   *registry.Session      // whose publications are being read
	owned     []registry.InstanceKey // by a session
	ids       map[string]string      // of sessions
	configs   configReader
	outbox    outbox.Loader
	fallbacks []*fallback.Rule
	unpacker  codec.Unpacker
}

func newBuilder(h codec.SnapshotHeader) *builder {
	b := &builder{header: h, state: New(), texts: intern.New(), unpacker: codec.Unpacker{Level: h.Level}}
	b.state.Sum = Sum{}
	b.state.Index, b.state.Term = h.Index, h.Term
	return b
}

// block takes the records of one block.
func (b *builder) block(content []byte) error {
	rest := string(content)
	for len(rest) > 0 {
		record, after, err := codec.NextRecord(rest)
		if err != nil {
			return fmt.Errorf("record %d: %w", b.records+1, err)
		}
		end := len(content) - len(after)
		stored := content[end-len(record) : end]
		b.records++
		if whole, err := b.unpacker.Unpack(stored); err != nil {
			return fmt.Errorf("record %d: %w", b.records, err)
		} else if whole != nil {
			stored, record = whole, string(whole)
		}
		b.state.Sum.Add(HashOf(stored))
		if err := b.record(record); err != nil {
			return fmt.Errorf("record %d: %w", b.records, err)
		}
		rest = after
	}
	return nil
}

func (b *builder) record(text string) error {
	r, err := codec.DecodeRecord(text)
	if err != nil {
		return err
	}
	if err := b.inOrder(r.Kind); err != nil {
		return err
	}
	info := r.Kind.Info()
	if info.Level > max(b.header.Level, 1) {
		return fmt.Errorf("record of kind %d (%s) at feature level %d", r.Kind, info.Name, b.header.Level)
	}
	if info.Domain == codec.DomainAccounts {
		return b.account(r)
	}
	switch r.Kind {
	case codec.RecordGlobals:
		return b.globals(r.Globals, text)
	case codec.RecordSwitches:
		return b.switches(r.Switches)
	case codec.RecordKnown:
		if !b.state.Reg.AddNamespace(b.texts.Get(r.Known)) {
			return fmt.Errorf("namespace %q is there twice", r.Known)
		}
	case codec.RecordNamespace:
		return b.namespace(r.Namespace)
	case codec.RecordService:
		if r.Service.MinInstances != nil && b.header.Level < command.LevelMinimums {
			return fmt.Errorf("a minimum of instances at feature level %d", b.header.Level)
		}
		return b.begin(r.Service)
	case codec.RecordInstance:
		return b.instance(r.Key, r.Instance)
	case codec.RecordOverride, codec.RecordEvent, codec.RecordMinute:
		return b.timelineRecord(&r, text)
	case codec.RecordMember:
		return b.member(r.Member)
	case codec.RecordTombstone:
		return b.tombstone(r.Tombstone, r.Until)
	case codec.RecordSession, codec.RecordPublication, codec.RecordCovered, codec.RecordSessionMark:
		return b.sessionRecord(&r)
	case codec.RecordEdit:
		return b.edit(r.Edit)
	case codec.RecordChallenge:
		return b.challenge(r.Challenge)
	case codec.RecordStagedChunk:
		return b.stagedChunk(*r.Chunk)
	case codec.RecordStandingDrain:
		return b.standingDrain(r.Standing)
	case codec.RecordFallback:
		return b.fallback(r.Fallback)
	case codec.RecordMirror:
		return linkRecord(&b.state.Mirrors, *r.Mirror)
	case codec.RecordLoan:
		return linkRecord(&b.state.Loans, *r.Loan)
	case codec.RecordKeep:
		return linkRecord(&b.state.Keeps, *r.Keep)
	case codec.RecordDecision:
		return b.decision(r.Decision)
	case codec.RecordDraft:
		return b.draft(r.Draft)
	case codec.RecordQuota:
		return b.quota(r.Quota)
	case codec.RecordConfigVersion:
		return b.configVersion(r.Config)
	case codec.RecordOutboxHead, codec.RecordWebhook, codec.RecordWebhookEvent, codec.RecordOutage, codec.RecordGap:
		return b.outbox.Load(r.Outbox)
	default:
		return noPlaceFor(r.Kind)
	}
	return nil
}

// noPlaceFor refuses a record that decodes but that nothing here stores. The digest would not
// reveal its loss, since that sums the bytes read.
func noPlaceFor(k codec.RecordKind) error {
	return fmt.Errorf("record of kind %d (%s) has no place in the state", k, k.Info().Name)
}

// inOrder checks that a kind of record may follow the one before. Globals and switches
// come once each and first; services and instances alternate, and so do sessions and what
// they publish.
func (b *builder) inOrder(k codec.RecordKind) error {
	once := k <= codec.RecordSwitches
	alternate := k == codec.RecordService && b.last == codec.RecordInstance ||
		k == codec.RecordSession && b.last == codec.RecordPublication
	switch {
	case once && k != b.last+1, !once && k < b.last && !alternate, !once && b.last < codec.RecordSwitches:
		return fmt.Errorf("record of kind %d follows kind %d", k, b.last)
	case k != codec.RecordInstance:
		if err := b.closeService(); err != nil {
			return err
		}
	}
	b.last = k
	return nil
}

func (b *builder) globals(g codec.Globals, text string) error {
	h := b.header
	if g.ClusterID != h.ClusterID || g.Level != h.Level || g.LastTime != h.Time || g.IndexOffset > h.Index {
		return fmt.Errorf("values %+v contradict the header %+v", g, h)
	}
	if g.ConfigHold != 0 && g.Level < command.LevelLiveClients {
		return fmt.Errorf("empty-cluster protection at feature level %d", g.Level)
	}
	if g.ConfigHold == config.HoldReads && g.Level < command.LevelHeldReads {
		return fmt.Errorf("empty-cluster protection of reads at feature level %d", g.Level)
	}
	if g.OnlyGenerated && g.Level < command.LevelHeldReads {
		return fmt.Errorf("a mark for generated configurations at feature level %d", g.Level)
	}
	if g.LastDraft != 0 && g.Level < command.LevelDrafts {
		return fmt.Errorf("an id of a draft at feature level %d", g.Level)
	}
	if g.AuthMode != 0 && g.Level < command.LevelAuthMode {
		return fmt.Errorf("a decision on logins at feature level %d", g.Level)
	}
	g.ClusterID, g.LastRestore = b.texts.Get(g.ClusterID), strings.Clone(g.LastRestore)
	b.state.Globals = g
	b.state.GlobalsHash = HashOf([]byte(text))
	return nil
}

func (b *builder) switches(pairs []registry.Pair) error {
	var err error
	for _, p := range pairs {
		if b.state.Switches, err = b.state.Switches.With(p.Key, p.Value); err != nil {
			return err
		}
	}
	return nil
}

func (b *builder) namespace(n registry.Namespace) error {
	if _, found := b.state.Namespaces[n.ID]; found {
		return fmt.Errorf("record of namespace %q is there twice", n.ID)
	}
	n = registry.Namespace{ID: b.texts.Get(n.ID), Name: b.texts.Get(n.Name), Description: b.texts.Get(n.Description)}
	b.state.Namespaces[n.ID] = n
	b.state.ledger.AddBytes(n.ID, usage.Namespace(n))
	return nil
}

func (b *builder) tombstone(k registry.InstanceKey, until int64) error {
	if b.state.Tombs.Get(k) != nil {
		return fmt.Errorf("tombstone of %s is there twice", k)
	}
	spec := b.texts.Spec(&registry.Spec{Address: k.Address()})
	b.state.Tombs.Add(spec.Address.In(b.texts.ServiceKey(k.Service)), until, 0)
	b.state.ledger.Tombstones += usage.Tombstone(k)
	return nil
}

// finish checks what was read against the trailer and completes the state.
func (b *builder) finish(t codec.SnapshotTrailer) (err error) {
	if err := b.closeService(); err != nil {
		return err
	}
	if b.last < codec.RecordSwitches {
		return errors.New("records are missing")
	}
	if b.records != t.Records {
		return fmt.Errorf("%d records instead of %d", b.records, t.Records)
	}
	if d := b.state.Sum.Digest(); d != t.Digest {
		return fmt.Errorf("digest is %x instead of %x", d, t.Digest)
	}
	if b.state.Outbox, err = b.outbox.Finish(); err != nil {
		return err
	}
	applyOverlays(b.state)
	b.state.applyStandingDrains(b.state.StandingDrains.Namespaces())
	if err := b.linkBorrowers(); err != nil {
		return err
	}
	b.closeConfig()
	b.state.settledConfigs = b.state.Configs.Freeze()
	b.state.Accounts = &b.accounts
	b.state.Leases, err = table.LeasesOf(b.leases)
	if err != nil {
		return err
	}
	return b.checkOwners()
}

// leases yields the instances that have one.
func (b *builder) leases(yield func(table.LeaseSlot) bool) {
	for _, svc := range b.services {
		for _, in := range svc.Instances() {
			if in.Lease != 0 && !yield(table.LeaseSlot{Key: svc.Key, In: in}) {
				return
			}
		}
	}
}

// closeService publishes the service whose instances have all been read.
func (b *builder) closeService() error {
	if b.service == nil {
		return nil
	}
	svc := registry.Assemble(*b.service, slices.Clone(b.instances))
	if svc == nil {
		return fmt.Errorf("instances of %s are not in order", b.service.Key)
	}
	b.state.Publish(svc)
	b.service, b.services = nil, append(b.services, svc)
	clear(b.instances)
	b.instances = b.instances[:0]
	return nil
}

// begin starts a service, whose instances follow.
func (b *builder) begin(s *registry.Service) error {
	if !b.state.Reg.Known(s.Key.Namespace) {
		return fmt.Errorf("service %s is in a namespace that is not known", s.Key)
	}
	if b.state.Reg.Service(s.Key) != nil {
		return fmt.Errorf("service %s is there twice", s.Key)
	}
	s.Key = b.texts.ServiceKey(s.Key)
	s.Metadata = b.texts.Metadata(s.Metadata)
	s.Selector.Type = b.texts.Get(s.Selector.Type)
	s.Selector.Expression = b.texts.Get(s.Selector.Expression)
	for i := range s.Clusters {
		s.Clusters[i] = b.texts.Cluster(s.Clusters[i])
	}
	b.service = s
	return nil
}

// instance adds an instance to the service that was begun.
func (b *builder) instance(k registry.ServiceKey, in *registry.Instance) error {
	if b.service == nil || b.service.Key != k {
		return fmt.Errorf("instance of %s does not follow its service", k)
	}
	timeouts, _, err := registry.ParseTimeouts(in.Metadata)
	if err != nil {
		return fmt.Errorf("instance of %s: %w", k, err)
	}
	if owned := in.Session != ""; in.Ephemeral != (owned || in.Lease != 0) || owned && in.Lease != 0 {
		return fmt.Errorf("instance %s: ephemeral is %t, lease is %d, session is %q", in.Address.In(k), in.Ephemeral, in.Lease, in.Session)
	}
	in.Session = b.sessionID(in.Session)
	in.Timeouts, in.Origin = timeouts, b.texts.Origin(in.Origin)
	in.Spec = b.texts.Spec(&in.Spec)
	if in.Session != "" {
		b.owned = append(b.owned, in.Address.In(b.service.Key))
	}
	b.instances = append(b.instances, in)
	b.state.ledger.Instance(k.Namespace, in, 1)
	return nil
}
