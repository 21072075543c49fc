package codec_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

var sampleInstance = registry.Instance{
	Spec: sampleSpec, SnowflakeID: 2, Lease: 3,
	Grant: registry.Position{Index: 300, Seq: 2}, Generation: registry.Position{Index: 299, Seq: 1},
	Since: 1_800_000_000_000, Modified: 301, Origin: &sampleOrigin,
}

var (
	sampleEvent = timeline.Event{
		Seq: 4, Index: 9, Time: 77, Service: sampleService, Address: sampleSpec.Address,
		Kind: timeline.Evicted, Cause: timeline.BySilence, SilentMs: 30_200, Origin: &sampleOrigin, Detail: "d",
	}
	sampleReasoned = timeline.Event{Seq: 5, Service: sampleService, Kind: timeline.ServiceDeleted, Reason: "retired"}
	sampleMinute   = timeline.Minute{
		Start: 60_000, Counts: [timeline.KindEnd]uint32{timeline.Registered: 3, timeline.CleanedUp: 1},
	}
)

var sampleServiceRecord = registry.Service{
	Key:          sampleService,
	MinInstances: new(2),
	ServiceSpec: registry.ServiceSpec{
		ProtectThreshold: 0.5, Metadata: sampleSpec.Metadata,
		Selector: registry.Selector{Type: registry.SelectorLabel, Expression: "a = b"},
	},
	Manual: true, Ephemeral: true, Revision: 9, Stamp: 1_800_000_000_000, EmptySince: 1_800_000_000_001,
	Clusters: []registry.Cluster{registry.NewCluster("DEFAULT"), registry.NewCluster("c1")},
}

var (
	sampleSessionRecord = registry.Session{
		SessionInfo: sampleSession, Created: registry.Position{Index: 300, Seq: 2}, Published: 301, Sequence: 4,
	}
	samplePublication = registry.Publication{
		Service: sampleService, Addresses: []registry.Address{sampleSpec.Address, {Cluster: "DEFAULT", IP: "10.0.0.2"}},
	}
)

var sampleMember = roster.Record{
	ID: "n1", Incarnation: "a1", Address: "n1:7848", State: roster.Demoted, Level: 3, Version: "v1", Since: 7, Revision: 9,
}

// records holds a record of every kind with the value that it stands for.
var records = map[string]struct {
	bytes []byte
	want  codec.Record
}{
	"globals": {
		codec.AppendGlobals(nil, codec.Globals{ClusterID: "c", Level: 1, TermStart: 2, LastTime: 3, DeletedStamp: 4}),
		codec.Record{Kind: codec.RecordGlobals, Globals: codec.Globals{ClusterID: "c", Level: 1, TermStart: 2, LastTime: 3, DeletedStamp: 4}},
	},
	"switches": {
		codec.AppendSwitches(nil, registry.DefaultSwitches()),
		codec.Record{Kind: codec.RecordSwitches, Switches: registry.DefaultSwitches().Pairs()},
	},
	"member": {codec.AppendMember(nil, sampleMember), codec.Record{Kind: codec.RecordMember, Member: sampleMember}},
	"known":  {codec.AppendKnown(nil, "dev"), codec.Record{Kind: codec.RecordKnown, Known: "dev"}},
	"namespace": {
		codec.AppendNamespace(nil, registry.Namespace{ID: "dev", Name: "Dev", Description: "d"}),
		codec.Record{Kind: codec.RecordNamespace, Namespace: registry.Namespace{ID: "dev", Name: "Dev", Description: "d"}},
	},
	"service": {
		codec.AppendService(nil, &sampleServiceRecord),
		codec.Record{Kind: codec.RecordService, Service: &sampleServiceRecord},
	},
	"instance": {
		codec.AppendInstance(nil, sampleService, &sampleInstance),
		codec.Record{Kind: codec.RecordInstance, Key: sampleService, Instance: &sampleInstance},
	},
	"override": {
		codec.AppendOverride(nil, &sampleOverride), codec.Record{Kind: codec.RecordOverride, Override: &sampleOverride},
	},
	"event": {
		codec.AppendEvent(nil, &sampleEvent), codec.Record{Kind: codec.RecordEvent, Event: &sampleEvent},
	},
	"event with a reason": {codec.AppendEvent(nil, &sampleReasoned), codec.Record{Kind: codec.RecordEvent, Event: &sampleReasoned}},
	"minute": {
		codec.AppendMinute(nil, &sampleMinute), codec.Record{Kind: codec.RecordMinute, Minute: &sampleMinute},
	},
	"overridden": {
		codec.AppendInstance(nil, sampleService, sampleInstance.With(&sampleOverride)),
		codec.Record{Kind: codec.RecordInstance, Key: sampleService, Instance: &sampleInstance},
	},
	"persistent": {
		codec.AppendInstance(nil, sampleService, &registry.Instance{}),
		codec.Record{Kind: codec.RecordInstance, Key: sampleService, Instance: &registry.Instance{}},
	},
	"owned": {
		codec.AppendInstance(nil, sampleService, &registry.Instance{Session: "c1"}),
		codec.Record{Kind: codec.RecordInstance, Key: sampleService, Instance: &registry.Instance{Session: "c1"}},
	},
	"session": {
		codec.AppendSession(nil, &sampleSessionRecord),
		codec.Record{Kind: codec.RecordSession, Session: &sampleSessionRecord},
	},
	"publication": {
		codec.AppendPublication(nil, "c1", &samplePublication),
		codec.Record{Kind: codec.RecordPublication, Publication: samplePublication, Publisher: "c1"},
	},
	"covered": {
		codec.AppendCovered(nil, sampleKey, []codec.Claim{{Session: "c1", Spec: sampleSpec}, {Spec: sampleSpec, Until: 7}}),
		codec.Record{Kind: codec.RecordCovered, Covered: sampleKey, Claims: []codec.Claim{{Session: "c1", Spec: sampleSpec}, {Spec: sampleSpec, Until: 7}}},
	},
	"closed": {
		codec.AppendSessionMark(nil, codec.SessionMark{ID: "c1", Until: 7}),
		codec.Record{Kind: codec.RecordSessionMark, Mark: codec.SessionMark{ID: "c1", Until: 7}},
	},
	"former starts": {
		codec.AppendSessionMark(nil, codec.SessionMark{Node: "n1", Epoch: 9, Until: 7}),
		codec.Record{Kind: codec.RecordSessionMark, Mark: codec.SessionMark{Node: "n1", Epoch: 9, Until: 7}},
	},
	"user": {
		codec.AppendUser(nil, sampleUser), codec.Record{Kind: codec.RecordUser, User: sampleUser},
	},
	"binding": {
		codec.AppendBinding(nil, sampleBinding), codec.Record{Kind: codec.RecordBinding, Binding: sampleBinding},
	},
	"permission": {
		codec.AppendPermission(nil, samplePermission), codec.Record{Kind: codec.RecordPermission, Permission: samplePermission},
	},
	"API token": {
		codec.AppendAPIToken(nil, &sampleToken), codec.Record{Kind: codec.RecordAPIToken, APIToken: &sampleToken},
	},
	"logouts": {
		codec.AppendLogouts(nil, &sampleLogouts), codec.Record{Kind: codec.RecordLogouts, Logouts: &sampleLogouts},
	},
	"outbox":        {codec.AppendOutbox(nil, &sampleHead), codec.Record{Kind: codec.RecordOutboxHead, Outbox: &sampleHead}},
	"webhook":       {codec.AppendOutbox(nil, &sampleHook), codec.Record{Kind: codec.RecordWebhook, Outbox: &sampleHook}},
	"webhook event": {codec.AppendOutbox(nil, &sampleWebhookEvent), codec.Record{Kind: codec.RecordWebhookEvent, Outbox: &sampleWebhookEvent}},
	"outage":        {codec.AppendOutbox(nil, &sampleOutage), codec.Record{Kind: codec.RecordOutage, Outbox: &sampleOutage}},
	"standing":      {codec.AppendStandingDrain(nil, &sampleRule), codec.Record{Kind: codec.RecordStandingDrain, Standing: &sampleRule}},
	"fallback":      {codec.AppendFallback(nil, &sampleFallback), codec.Record{Kind: codec.RecordFallback, Fallback: &sampleFallback}},
	"borrower":      {codec.AppendService(nil, sampleBorrower()), codec.Record{Kind: codec.RecordService, Service: sampleBorrower()}},
	"mirror":        {codec.AppendMirror(nil, &sampleMirror), codec.Record{Kind: codec.RecordMirror, Mirror: &sampleMirror}},
	"keep":          {codec.AppendKeep(nil, &sampleKeep), codec.Record{Kind: codec.RecordKeep, Keep: &sampleKeep}},
	"draft":         {codec.AppendDraft(nil, &sampleDraft), codec.Record{Kind: codec.RecordDraft, Draft: &sampleDraft}},
	"repeat":        {codec.AppendConfigVersion(nil, sampleRepeat.Key, &sampleRepeat.Version), codec.Record{Kind: codec.RecordConfigVersion, Config: &sampleRepeat}},
	"decision":      {codec.AppendDecision(nil, &sampleDecision), codec.Record{Kind: codec.RecordDecision, Decision: &sampleDecision}},
	"draft event":   {codec.AppendOutbox(nil, &sampleDrafted), codec.Record{Kind: codec.RecordWebhookEvent, Outbox: &sampleDrafted}},
	"key ring":      {codec.AppendKeyRing(nil, &sampleRing), codec.Record{Kind: codec.RecordKeyRing, KeyRing: &sampleRing}},
	"loan":          {codec.AppendLoan(nil, &sampleLoan), codec.Record{Kind: codec.RecordLoan, Loan: &sampleLoan}},
	"switch event":  {codec.AppendOutbox(nil, &sampleSwitch), codec.Record{Kind: codec.RecordWebhookEvent, Outbox: &sampleSwitch}},
	"gap":           {codec.AppendOutbox(nil, &sampleGap), codec.Record{Kind: codec.RecordGap, Outbox: &sampleGap}},
	"person":        {codec.AppendPerson(nil, &samplePerson), codec.Record{Kind: codec.RecordPerson, Person: &samplePerson}},
	"edit":          {codec.AppendEdit(nil, &sampleEdit), codec.Record{Kind: codec.RecordEdit, Edit: &sampleEdit}},
	"challenge": {
		codec.AppendChallenge(nil, registry.Challenge{Claim: sampleClaim, Index: 9, Withdrawn: true}),
		codec.Record{Kind: codec.RecordChallenge, Challenge: registry.Challenge{Claim: sampleClaim, Index: 9, Withdrawn: true}},
	},
	"configuration": {
		codec.AppendConfigVersion(nil, sampleVersion.Key, &sampleVersion.Version),
		codec.Record{Kind: codec.RecordConfigVersion, Config: &sampleVersion},
	},
	"globals with a decision on logins": {
		codec.AppendGlobals(nil, codec.Globals{Level: 25, AuthMode: account.AuthOn}),
		codec.Record{Kind: codec.RecordGlobals, Globals: codec.Globals{Level: 25, AuthMode: account.AuthOn}},
	},
	"globals with only generated configurations": {
		codec.AppendGlobals(nil, codec.Globals{Level: 27, ConfigRevision: 9, ConfigHold: config.HoldReads, OnlyGenerated: true}),
		codec.Record{Kind: codec.RecordGlobals, Globals: codec.Globals{Level: 27, ConfigRevision: 9, ConfigHold: config.HoldReads, OnlyGenerated: true}},
	},
	"globals with configurations": {
		codec.AppendGlobals(nil, codec.Globals{Level: 9, ConfigRevision: 9, ConfigHold: config.HoldReleased}),
		codec.Record{Kind: codec.RecordGlobals, Globals: codec.Globals{Level: 9, ConfigRevision: 9, ConfigHold: config.HoldReleased}},
	},
	"quota":        {codec.AppendQuota(nil, sampleQuota), codec.Record{Kind: codec.RecordQuota, Quota: sampleQuota}},
	"staged chunk": {codec.AppendStagedChunk(nil, sampleChunk), codec.Record{Kind: codec.RecordStagedChunk, Chunk: &sampleChunk}},
	"globals after a restore": {
		codec.AppendGlobals(nil, codec.Globals{Level: 6, IndexOffset: 1 << 47, LastRestore: "r1"}),
		codec.Record{Kind: codec.RecordGlobals, Globals: codec.Globals{Level: 6, IndexOffset: 1 << 47, LastRestore: "r1"}},
	},
	"auth key": {codec.AppendAuthKey(nil, "k"), codec.Record{Kind: codec.RecordAuthKey, AuthKey: "k"}},
	"tombstone": {
		codec.AppendTombstone(nil, sampleKey, 77),
		codec.Record{Kind: codec.RecordTombstone, Tombstone: sampleKey, Until: 77},
	},
}

var sampleVersion = codec.ConfigVersion{Key: config.NewKey("dev", "shop", "db.yaml"), Version: config.Version{
	Reason: "why", Cause: config.Cause{Kind: config.Promoted, From: 250, Gray: "beta"},
	Revision: 300, Number: 3, Replaces: 200, ID: 100, Created: 8, Time: 9, Gray: config.Beta("10.0.0.1"),
	Author: registry.Origin{User: "ann", Addr: "10.0.0.7", Agent: "cli"},
	Value: config.Value{Content: "a: 订单\r\n", EncryptedDataKey: "k", Attributes: config.Attributes{
		Type: "yaml", AppName: "app", Desc: "d", Use: "u", Effect: "e", Schema: "s", Tags: "x,y",
	}},
}}

var sampleRepeat = codec.ConfigVersion{Key: sampleVersion.Key, Version: config.Version{
	Revision: 9, Replaces: 8, UnchangedSince: 7, Value: config.Value{Content: "a: 1"},
}}

var sampleQuota = registry.Quota{Namespace: "dev", Limit: registry.Amount{Instances: 1000, Services: 50, Bytes: 1 << 33}}

var sampleDraft = config.Draft{ID: 7, Time: 8, AsOf: 6, Owner: "user ann", Author: registry.Origin{User: "ann", Addr: "10.0.0.1", Agent: "cli"}, Reason: "why",
	Ops: []config.Op{{Action: config.Put, Key: config.NewKey("dev", "shop", "db.yaml"), Value: config.Value{Content: "a: 1"}, IfRevision: new(uint64(6))}}}

var sampleDecision = config.Decision{Draft: sampleDraft, Keys: 3, Outcome: config.Replaced, By: sampleDraft.Author, Reason: "typo", Time: 9, Successor: 10}

var sampleDrafted = outbox.Event{Seq: 1, Kind: outbox.ConfigDrafted, Namespace: "dev", Draft: 7, Drafter: "ann"}

var sampleRing = keyring.Ring{
	Exposed:  true,
	Replaced: []keyring.Replaced{{Print: 1<<63 | 5, Ended: true, Displaced: true}, {Print: 6, Key: "k", Until: 7, Exposed: true}},
	Secrets:  []keyring.Secret{{Name: "ci", Secret: "s"}},
}

var sampleChunk = codec.StagedChunk{RestoreChunk: command.RestoreChunk{ID: "r1", Offset: 7, Data: "\xff\x00"}, Time: 9}

var (
	sampleFallback = fallback.Rule{Scope: fallback.Scope{Namespace: "laptop", Group: "g"}, Sources: []fallback.Scope{{Namespace: "dev"}, {Namespace: "public", Group: "shared"}}}
	sampleKeep     = mirror.Keep{Namespace: "west", Until: 1_800_000_000_123}
	sampleLoan     = mirror.Loan{Link: "sites", Namespace: "public", DurationMs: 9, Renewed: 8, Expired: true, FirstReader: "id"}
	sampleMirror   = mirror.Mirror{
		Namespace: "west", Link: "sites", Source: "public", Cluster: "id", Index: 7, Contact: 6, TTLMs: 5, Stale: true, HoldUntil: 4,
		Gaps: mirror.Gaps{Missing: 3, Outdated: 2, Held: 1, In: mirror.Bit("g@@pay")}, Problem: "no response",
	}
	sampleSwitch = outbox.Switched(sampleService, "dev", "public/shared")
)

func sampleBorrower() *registry.Service {
	d := registry.NewDraft(sampleService, 5)
	d.SetSource(registry.NewServiceKey("shared", "g", "orders"), 5)
	return d.Service()
}

func TestRecord_RoundTripAndProtoFile(t *testing.T) {
	for name, tc := range records {
		got, err := codec.DecodeRecord(string(tc.bytes))
		if tc.want.Switches != nil && reflect.DeepEqual([]registry.Pair(got.Switches), tc.want.Switches) {
			got.Switches, tc.want.Switches = nil, nil
		}
		if err != nil || !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: %+v, %v, want %+v", name, got, err, tc.want)
		}
		if _, err := byProtoFile(t, "rollcall.snapshot.v1.Record", tc.bytes); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDecodeRecord_Refusals(t *testing.T) {
	for name, tc := range map[string]struct{ hex, want string }{
		"empty":             {"", "cut off"},
		"new kind":          {"a20600", "unknown kind"},
		"trailing":          {"1a003a00", "more than one kind"},
		"new field":         {"1a021001", "field 2"},
		"not a message":     {"1801", "is not a message"},
		"lease of nothing":  {"32041a003a00", "has no number"},
		"claim's address":   {"72063204" + "1a020a00", "default value"},
		"claim elsewhere":   {"72073205" + "1a030a0161", "address of its own"},
		"clusters unsorted": {"2a0c5a040a0262315a040a026131", "ascending"},
	} {
		b, err := hex.DecodeString(tc.hex)
		if err != nil {
			t.Fatal(name, err)
		}
		r, err := codec.DecodeRecord(string(b))
		var e *codec.Error
		if !errors.As(err, &e) || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %+v, %v, want an error with %q", name, r, err, tc.want)
		}
	}
}

func TestSnapshotFrames_RoundTripAndProtoFile(t *testing.T) {
	header := codec.SnapshotHeader{ClusterID: "c", Index: 1, Term: 2, Level: 3, Time: 4}
	b := codec.AppendSnapshotHeader(nil, header)
	if got, err := codec.DecodeSnapshotHeader(b); err != nil || got != header {
		t.Errorf("%+v, %v, want %+v", got, err, header)
	}
	h, err := byProtoFile(t, "rollcall.snapshot.v1.Header", b)
	if err != nil || field(h, "time_ms").Int() != 4 {
		t.Errorf("%v, %v", h, err)
	}
	trailer := codec.SnapshotTrailer{Records: 9, Digest: registry.Digest{15: 1}}
	b = codec.AppendSnapshotTrailer(nil, trailer)
	if got, err := codec.DecodeSnapshotTrailer(b); err != nil || got != trailer {
		t.Errorf("%+v, %v, want %+v", got, err, trailer)
	}
	tr, err := byProtoFile(t, "rollcall.snapshot.v1.Trailer", b)
	if err != nil || field(tr, "records").Uint() != 9 {
		t.Errorf("%v, %v", tr, err)
	}
	if _, err := codec.DecodeSnapshotHeader([]byte{0x30, 1}); err == nil {
		t.Error("a header with an unknown field was read")
	}
	if _, err := codec.DecodeSnapshotTrailer([]byte{0x08, 1}); err == nil {
		t.Error("a trailer without a digest was read")
	}
}

func TestNextRecord(t *testing.T) {
	block := codec.AppendRecord(codec.AppendRecord(nil, []byte("one")), bytes.Repeat([]byte("x"), 300))
	one, rest, err := codec.NextRecord(string(block))
	if err != nil || one != "one" {
		t.Fatal(one, err)
	}
	two, rest, err := codec.NextRecord(rest)
	if err != nil || len(two) != 300 || rest != "" {
		t.Fatal(len(two), len(rest), err)
	}
	for _, bad := range []string{"", "\x05abc", "\x80\x00", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"} {
		if _, _, err := codec.NextRecord(bad); err == nil {
			t.Errorf("%q was cut", bad)
		}
	}
}

func FuzzDecodeRecord(f *testing.F) {
	for _, r := range records {
		f.Add(r.bytes)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := codec.DecodeRecord(string(b))
		if err != nil {
			return
		}
		var again []byte
		switch r.Kind {
		case codec.RecordGlobals:
			again = codec.AppendGlobals(nil, r.Globals)
		case codec.RecordKnown:
			again = codec.AppendKnown(nil, r.Known)
		case codec.RecordNamespace:
			again = codec.AppendNamespace(nil, r.Namespace)
		case codec.RecordService:
			again = codec.AppendService(nil, r.Service)
		case codec.RecordInstance:
			again = codec.AppendInstance(nil, r.Key, r.Instance)
		case codec.RecordUser:
			again = codec.AppendUser(nil, r.User)
		case codec.RecordBinding:
			again = codec.AppendBinding(nil, r.Binding)
		case codec.RecordPermission:
			again = codec.AppendPermission(nil, r.Permission)
		case codec.RecordAPIToken:
			again = codec.AppendAPIToken(nil, r.APIToken)
		case codec.RecordLogouts:
			again = codec.AppendLogouts(nil, r.Logouts)
		case codec.RecordPerson:
			again = codec.AppendPerson(nil, r.Person)
		case codec.RecordOutboxHead, codec.RecordWebhook, codec.RecordWebhookEvent, codec.RecordOutage, codec.RecordGap:
			again = codec.AppendOutbox(nil, r.Outbox)
		case codec.RecordFallback:
			again = codec.AppendFallback(nil, r.Fallback)
		case codec.RecordMirror:
			again = codec.AppendMirror(nil, r.Mirror)
		case codec.RecordDecision:
			again = codec.AppendDecision(nil, r.Decision)
		case codec.RecordDraft:
			again = codec.AppendDraft(nil, r.Draft)
		case codec.RecordKeyRing:
			again = codec.AppendKeyRing(nil, r.KeyRing)
		case codec.RecordKeep:
			again = codec.AppendKeep(nil, r.Keep)
		case codec.RecordLoan:
			again = codec.AppendLoan(nil, r.Loan)
		case codec.RecordStandingDrain:
			again = codec.AppendStandingDrain(nil, r.Standing)
		case codec.RecordAuthKey:
			again = codec.AppendAuthKey(nil, r.AuthKey)
		case codec.RecordOverride:
			again = codec.AppendOverride(nil, r.Override)
		case codec.RecordEvent:
			again = codec.AppendEvent(nil, r.Event)
		case codec.RecordMinute:
			again = codec.AppendMinute(nil, r.Minute)
		case codec.RecordEdit:
			again = codec.AppendEdit(nil, r.Edit)
		case codec.RecordChallenge:
			again = codec.AppendChallenge(nil, r.Challenge)
		case codec.RecordTombstone:
			again = codec.AppendTombstone(nil, r.Tombstone, r.Until)
		default:
			return // the pairs of switches are checked by Switches.With
		}
		if !bytes.Equal(again, b) {
			t.Fatalf("%x decodes to %+v, which encodes as %x", b, r, again)
		}
	})
}
