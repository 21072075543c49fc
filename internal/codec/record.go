package codec

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// RecordKind tells what a Record holds: the number of its field in the Record message.
// Kinds are for good.
type RecordKind uint8

// The kinds of records, in the order in which a snapshot holds them, save that an
// instance follows its service. Each has a row in recordKinds.
const (
	RecordGlobals   RecordKind = 1
	RecordSwitches  RecordKind = 2
	RecordKnown     RecordKind = 3 // a known namespace id
	RecordNamespace RecordKind = 4
	RecordService   RecordKind = 5
	RecordInstance  RecordKind = 6
	RecordTombstone RecordKind = 7
	// The accounts.
	RecordUser       RecordKind = 8
	RecordBinding    RecordKind = 9
	RecordPermission RecordKind = 10
	RecordAuthKey    RecordKind = 11
	// The sessions, save that a publication follows its session.
	RecordSession     RecordKind = 12
	RecordPublication RecordKind = 13
	RecordCovered     RecordKind = 14
	RecordSessionMark RecordKind = 15
	// Overrides and the timeline.
	RecordOverride RecordKind = 16
	RecordEvent    RecordKind = 17
	RecordMinute   RecordKind = 18
	// RecordMember is a member of the cluster.
	RecordMember RecordKind = 20
	// The parts of the accounts that need command.LevelTokens.
	RecordAPIToken RecordKind = 22
	RecordLogouts  RecordKind = 23
	// What lies over the claims on instances.
	RecordEdit      RecordKind = 24
	RecordChallenge RecordKind = 25
	// RecordStagedChunk is a part of a backup that is being restored.
	RecordStagedChunk RecordKind = 26
	// RecordQuota is the quota of a namespace.
	RecordQuota RecordKind = 27
	// RecordConfigVersion is one version of a configuration.
	RecordConfigVersion RecordKind = 28
	// RecordPerson is the outside identity of a user.
	RecordPerson RecordKind = 29
	// The outbox of webhooks.
	RecordOutboxHead   RecordKind = 30
	RecordWebhook      RecordKind = 31
	RecordWebhookEvent RecordKind = 32
	RecordOutage       RecordKind = 33
	// RecordGap is an outage that has ended.
	RecordGap RecordKind = 34
	// RecordStandingDrain is a drain by selector.
	RecordStandingDrain RecordKind = 35
	// RecordFallback is the sources of a namespace or group.
	RecordFallback RecordKind = 36
	// RecordMirror marks a namespace that a link writes, and RecordLoan one that is lent to a link.
	RecordMirror RecordKind = 37
	RecordLoan   RecordKind = 38
	// RecordKeep keeps a mirror beyond its TTL.
	RecordKeep RecordKind = 39
	// RecordKeyRing is what remains of replaced signing keys.
	RecordKeyRing RecordKind = 40
	// RecordDraft is a change of configurations that waits for an approval.
	RecordDraft RecordKind = 41
	// RecordDecision is what became of a draft.
	RecordDecision RecordKind = 42
)

// Globals are the single values of the replicated state.
type Globals struct {
	ClusterID string
	Level     uint32
	// TermStart is the last term whose first command was applied.
	TermStart uint64
	// LastTime is the highest entry time so far, in milliseconds.
	LastTime int64
	// DeletedStamp is the highest change stamp of a deleted service.
	DeletedStamp int64
	// IndexOffset is what restores have added to Raft's indexes: the state and its clients know an
	// entry by the sum. LastRestore is the id of the restore that set it.
	IndexOffset uint64
	LastRestore string
	// ConfigRevision is the highest revision that a configuration was given.
	ConfigRevision uint64
	ConfigHold     config.Hold
	// LastDraft is the highest id that a draft was given.
	LastDraft uint64
	// AuthMode is the cluster's decision on who needs a login. It is no part of the accounts, so no restore changes it.
	AuthMode account.AuthMode
	// OnlyGenerated says that all revisions so far went to generated keys; see config.Key.IsGenerated.
	OnlyGenerated bool
}

// HasHadConfigs reports whether the cluster has ever stored a configuration. Generated ones count only if the
// first was stored below command.LevelHeldReads.
func (g Globals) HasHadConfigs() bool { return g.ConfigRevision > 0 && !g.OnlyGenerated }

// WithConfigsOf are the globals of a cluster that has also had the configurations of a backup.
func (g Globals) WithConfigsOf(backup Globals) Globals {
	hasHad := g.HasHadConfigs() || backup.HasHadConfigs()
	g.ConfigRevision = max(g.ConfigRevision, backup.ConfigRevision)
	g.OnlyGenerated = g.ConfigRevision > 0 && !hasHad
	return g
}

// Record is one record of the state: the fields that belong to Kind are set.
type Record struct {
	Kind      RecordKind
	Globals   Globals
	Switches  []registry.Pair
	Known     string
	Namespace registry.Namespace
	// Service holds the settings of a service, without instances.
	Service *registry.Service
	// Key and Instance are an instance and the service that it is in.
	Key      registry.ServiceKey
	Instance *registry.Instance
	// Tombstone is the key of a deregistered instance, Until when its mark ends.
	Tombstone registry.InstanceKey
	Until     int64
	// Override is an override; Event and Minute are the parts of the timeline.
	Override *registry.Override
	Event    *timeline.Event
	Minute   *timeline.Minute
	// User, Binding, Permission, AuthKey, KeyRing, APIToken, Logouts and Person are the parts of the accounts.
	User       account.User
	Binding    account.RoleBinding
	Permission account.Permission
	AuthKey    string
	KeyRing    *keyring.Ring
	APIToken   *account.APIToken
	Logouts    *account.Logouts
	Person     *account.Person
	Member     roster.Record
	// Session is a session without its publications.
	Session *registry.Session
	// Publication is what the session of the id Publisher publishes in one service.
	Publication registry.Publication
	Publisher   string
	// Covered is the key of an instance, Claims are the owners that wait behind its own.
	Covered   registry.InstanceKey
	Claims    []Claim
	Mark      SessionMark
	Edit      *registry.InstanceEdit
	Challenge registry.Challenge
	Chunk     *StagedChunk
	Quota     registry.Quota
	Config    *ConfigVersion
	Outbox    outbox.Record
	Standing  *standing.Rule
	Fallback  *fallback.Rule
	Mirror    *mirror.Mirror
	Loan      *mirror.Loan
	Keep      *mirror.Keep
	Draft     *config.Draft
	Decision  *config.Decision
}

// AppendGlobals appends a globals record to b.
func AppendGlobals(b []byte, g Globals) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordGlobals))
	e.Str(1, g.ClusterID)
	e.Uint(2, uint64(g.Level))
	e.Uint(3, g.TermStart)
	e.Int(4, g.LastTime)
	e.Int(5, g.DeletedStamp)
	e.Uint(6, g.IndexOffset)
	e.Str(7, g.LastRestore)
	e.Uint(8, g.ConfigRevision)
	e.Uint(9, uint64(g.ConfigHold))
	e.Uint(10, g.LastDraft)
	e.Uint(11, uint64(g.AuthMode))
	e.Bool(12, g.OnlyGenerated)
	e.End(mark)
	return e.Buf
}

// AppendSwitches appends the record of all switches, sorted by name.
func AppendSwitches(b []byte, s registry.Switches) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordSwitches))
	value.WriteMetadata(e, 1, registry.Metadata(s.Pairs()))
	e.End(mark)
	return e.Buf
}

// AppendKnown appends the record of a namespace id in which services were registered.
func AppendKnown(b []byte, id string) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordKnown))
	e.Str(1, id)
	e.End(mark)
	return e.Buf
}

// AppendNamespace appends a namespace's record.
func AppendNamespace(b []byte, n registry.Namespace) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordNamespace))
	value.WriteNamespace(e, n)
	e.End(mark)
	return e.Buf
}

// AppendService appends the record of a service's settings.
func AppendService(b []byte, s *registry.Service) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordService))
	value.WriteServiceKey(e, s.Key)
	value.WriteServiceSpec(e, &s.ServiceSpec)
	e.Bool(7, s.Manual)
	e.Uint(8, s.Revision)
	e.Int(9, s.Stamp)
	e.Int(10, s.EmptySince)
	for i := range s.Clusters {
		value.WriteCluster(e, 11, &s.Clusters[i])
	}
	e.Bool(12, s.Ephemeral)
	value.WriteMinimum(e, 13, s.MinInstances)
	source, _ := s.Source()
	e.Str(14, source.Namespace)
	e.Str(15, source.Grouped)
	e.End(mark)
	return e.Buf
}

// AppendInstance appends the record of an instance with its lease. Timeouts are left
// out: they follow from the metadata. So are its edit and override, which have records of their own.
func AppendInstance(b []byte, k registry.ServiceKey, in *registry.Instance) []byte {
	in = in.Registered()
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordInstance))
	value.WriteServiceKey(e, k)
	spec := e.Begin(3)
	value.WriteSpec(e, &in.Spec)
	e.End(spec)
	e.Uint(4, uint64(in.SnowflakeID))
	value.WritePosition(e, 5, in.Generation)
	if in.Lease != 0 {
		lease := e.Begin(7)
		e.Uint(1, uint64(in.Lease))
		value.WritePosition(e, 2, in.Grant)
		e.End(lease)
	}
	e.Str(8, in.Session)
	e.Int(9, in.Since)
	e.Uint(10, in.Modified)
	value.WriteOrigin(e, 11, in.Origin)
	e.Bool(14, in.OverGRPC)
	e.Bool(15, in.SetUnhealthy)
	e.End(mark)
	return e.Buf
}

// AppendTombstone appends the record of a tombstone.
func AppendTombstone(b []byte, k registry.InstanceKey, until int64) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordTombstone))
	value.WriteInstanceKey(e, k)
	e.Int(6, until)
	e.End(mark)
	return e.Buf
}

// AppendMember appends a member's record.
func AppendMember(b []byte, m roster.Record) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordMember))
	value.WriteMember(e, m)
	e.End(mark)
	return e.Buf
}

// DecodeRecord reads one record. Texts of the result are parts of s. The error is an
// *Error that names what this build does not know.
func DecodeRecord(s string) (Record, error) {
	d := wire.NewDecoder(s)
	kind := d.Peek()
	r := Record{Kind: RecordKind(kind)}
	if kind > math.MaxUint8 || !r.Kind.Known() {
		d.Fail("Record", kind, "unknown kind of record")
		return Record{}, d.Err
	}
	outer, found := d.Begin(protowire.Number(kind))
	if !found {
		d.Fail("Record", kind, "is not a message")
		return Record{}, d.Err
	}
	readRecord(d, &r)
	d.Finish("Record", outer)
	if d.Err == nil && d.More() {
		d.Fail("Record", 0, "more than one kind, or an unknown field")
	}
	if d.Err != nil {
		return Record{}, d.Err
	}
	return r, nil
}

func readRecord(d *wire.Decoder, r *Record) {
	switch r.Kind {
	case RecordGlobals:
		r.Globals = Globals{ClusterID: d.Str(1), Level: d.Uint32(2), TermStart: d.Uint64(3)}
		r.Globals.LastTime, r.Globals.DeletedStamp = d.Int(4), d.Int(5)
		r.Globals.IndexOffset, r.Globals.LastRestore = d.Uint64(6), d.Str(7)
		r.Globals.ConfigRevision, r.Globals.ConfigHold = d.Uint64(8), config.Hold(d.Uint(9, uint64(config.HoldReads)))
		r.Globals.LastDraft = d.Uint64(10)
		r.Globals.AuthMode = account.AuthMode(d.Uint(11, uint64(account.AuthOn)))
		r.Globals.OnlyGenerated = d.Bool(12)
	case RecordSwitches:
		r.Switches = value.ReadMetadata(d, 1)
	case RecordKnown:
		r.Known = d.Str(1)
	case RecordNamespace:
		r.Namespace = value.ReadNamespace(d)
	case RecordService:
		r.Service = readService(d)
	case RecordInstance:
		readInstance(d, r)
	case RecordTombstone:
		r.Tombstone = value.ReadInstanceKey(d)
		r.Until = d.Int(6)
	case RecordOverride:
		r.Override = readOverride(d)
	case RecordEvent:
		r.Event = readEvent(d)
	case RecordMinute:
		r.Minute = readMinute(d)
	case RecordUser, RecordBinding, RecordPermission, RecordAuthKey, RecordAPIToken, RecordLogouts, RecordPerson, RecordKeyRing:
		readAccountRecord(d, r)
	case RecordMember:
		r.Member = value.ReadMember(d)
	case RecordSession:
		r.Session = sessionOf(d)
	case RecordPublication:
		publicationOf(d, r)
	case RecordCovered:
		coveredOf(d, r)
	case RecordSessionMark:
		r.Mark = SessionMark{ID: d.Str(1), Node: d.Str(2), Epoch: d.Uint64(3), Until: d.Int(4)}
	case RecordEdit:
		r.Edit = readEdit(d)
	case RecordChallenge:
		r.Challenge = readChallenge(d)
	case RecordStagedChunk:
		r.Chunk = readStagedChunk(d)
	case RecordStandingDrain:
		r.Standing = new(value.ReadStandingDrain(d))
	case RecordFallback:
		r.Fallback = new(value.ReadFallback(d))
	case RecordMirror:
		r.Mirror = new(value.ReadMirror(d))
	case RecordLoan:
		r.Loan = new(value.ReadLoan(d))
	case RecordKeep:
		r.Keep = new(value.ReadKeep(d))
	case RecordDecision:
		r.Decision = readDecision(d)
	case RecordDraft:
		r.Draft = new(value.ReadDraft(d))
	case RecordQuota:
		r.Quota = value.ReadQuota(d)
	case RecordConfigVersion:
		r.Config = readConfigVersion(d)
	case RecordOutboxHead, RecordWebhook, RecordWebhookEvent, RecordOutage, RecordGap:
		r.Outbox = readOutbox(d, r.Kind)
	default:
		d.Fail("Record", uint64(r.Kind), "unknown kind of record")
	}
}

func readService(d *wire.Decoder) *registry.Service {
	s := &registry.Service{Key: value.ReadServiceKey(d), ServiceSpec: value.ReadServiceSpec(d), Manual: d.Bool(7)}
	s.Revision = d.Uint64(8)
	s.Stamp = d.Int(9)
	s.EmptySince = d.Int(10)
	if n := d.Count(11); n > 0 {
		s.Clusters = make([]registry.Cluster, 0, n)
		for range n {
			outer, _ := d.Begin(11)
			c := value.ReadCluster(d)
			d.Finish("Cluster", outer)
			if len(s.Clusters) > 0 && s.Clusters[len(s.Clusters)-1].Name >= c.Name {
				d.Fail("Service", 11, "clusters are not in ascending order")
			}
			s.Clusters = append(s.Clusters, c)
		}
	}
	s.Ephemeral = d.Bool(12)
	s.MinInstances = value.ReadMinimum(d, 13)
	source := registry.ServiceKey{Namespace: d.Str(14), Grouped: d.Str(15)}
	if source == (registry.ServiceKey{}) {
		return s
	}
	borrower := registry.Edit(s)
	borrower.SetSource(source, 0)
	return borrower.Service()
}

func readInstance(d *wire.Decoder, r *Record) {
	r.Key = value.ReadServiceKey(d)
	in := &registry.Instance{}
	value.ReadNestedSpec(d, &in.Spec)
	in.SnowflakeID = d.Uint32(4)
	in.Generation = value.ReadPosition(d, 5)
	if outer, found := d.Begin(7); found {
		in.Lease = d.Uint32(1)
		in.Grant = value.ReadPosition(d, 2)
		d.Finish("Lease", outer)
		if in.Lease == 0 {
			d.Fail("Lease", 1, "has no number")
		}
	}
	in.Session = d.Str(8)
	in.Since, in.Modified, in.Origin = d.Int(9), d.Uint64(10), readOptionalOrigin(d, 11)
	in.OverGRPC, in.SetUnhealthy = d.Bool(14), d.Bool(15)
	r.Instance = in
}
