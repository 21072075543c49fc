package codec_test

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

func ptr[T any](v T) *T { return &v }

var (
	sampleService = registry.ServiceKey{Namespace: "public", Grouped: "DEFAULT_GROUP@@orders"}
	sampleSpec    = registry.Spec{
		Address:   registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 8080},
		Ephemeral: true, Enabled: true, Healthy: true, Weight: 1, App: "shop",
		Metadata: registry.Metadata{{Key: "version", Value: "1.2.3"}, {Key: "zone", Value: "über"}},
	}
	sampleUser       = account.User{Name: "alice", Hash: "$2a$10$abcdefghijklmnopqrstuuA5pY2gRvmGQ0vUCXjRzgGtm0uVQ7WzK"}
	sampleBinding    = account.RoleBinding{Role: "ops", User: "alice"}
	samplePermission = account.Permission{Role: "ops", Resource: "dev:*:*", Action: "rw"}

	sampleSession = registry.SessionInfo{
		ID: "1800000000001_10.0.0.9_40000_n1_1800000000000", Node: "n1", Epoch: 1_800_000_000_000,
		ClientIP: "10.0.0.9", App: "shop", Agent: "Nacos-Java-Client:v2.3.2",
	}

	sampleOrigin   = registry.Origin{User: "alice", Addr: "10.0.0.9", Agent: "curl/8.5"}
	sampleOverride = registry.Override{
		Key: sampleKey, Weight: ptr(0.0), Enabled: ptr(false), Metadata: sampleSpec.Metadata,
		Reason: "disk swap", Author: "alice", Until: 1_800_000_600_000, Since: 1_800_000_000_000, Revision: 9,
	}

	sampleKey   = sampleSpec.Address.In(sampleService)
	sampleClaim = registry.Claim{Key: sampleKey, Session: sampleSession.ID}
	sampleEdit  = registry.InstanceEdit{
		Key: sampleKey, Weight: ptr(0.0), Enabled: ptr(false), Healthy: ptr(true), App: ptr(""), Metadata: sampleSpec.Metadata,
		Removed: registry.Metadata{{Key: "old"}}, Since: 1_800_000_000_000, Until: 1_800_000_060_000, Origin: &sampleOrigin,
	}
)

// samples holds a full and where it differs an empty command of every kind, by the
// name of its golden file.
var samples = map[string]command.Command{
	"register":                 command.Register{Service: sampleService, Spec: sampleSpec, FromBeat: true},
	"register-empty":           command.Register{},
	"deregister":               command.Deregister{Key: sampleKey, Kind: registry.KindPersistent},
	"update":                   command.Update{Service: sampleService, Spec: sampleSpec},
	"patch":                    command.Patch{Key: sampleKey, Weight: ptr(0.0), Enabled: ptr(false), Healthy: ptr(true), App: ptr(""), Metadata: new(registry.Metadata)},
	"patch-full":               command.Patch{Key: sampleKey, Weight: ptr(2.5), App: ptr("x"), Metadata: &sampleSpec.Metadata},
	"patch-merge":              command.Patch{Key: sampleKey, Metadata: &sampleSpec.Metadata, Merge: true},
	"patch-empty":              command.Patch{},
	"metadata-batch":           command.MetadataBatch{Service: sampleService, Delete: true, Kind: registry.KindEphemeral, Targets: []registry.Target{{Address: sampleSpec.Address, Ephemeral: true}, {}}, Metadata: sampleSpec.Metadata},
	"health-batch":             command.HealthBatch{Term: 7, Items: []command.HealthItem{{Lease: 1, Grant: registry.Position{Index: 300, Seq: 2}, Healthy: true}, {Lease: 4_000_000_000, Grant: registry.Position{Index: 1 << 60}}}},
	"probe-batch":              command.ProbeBatch{Term: 7, Items: []command.ProbeItem{{Key: sampleKey, Generation: registry.Position{Index: 9, Seq: 255}, Healthy: true}, {}}},
	"evict-batch":              command.EvictBatch{Term: 7, Items: []registry.LeaseRef{{Number: 3, Grant: registry.Position{Index: 9}}, {}}},
	"service-create":           command.ServiceCreate{Key: sampleService, Spec: registry.ServiceSpec{ProtectThreshold: 0.5, Metadata: sampleSpec.Metadata, Selector: registry.Selector{Type: registry.SelectorLabel, Expression: "a = b"}}},
	"attempt":                  command.Attempt{ID: 1<<63 | 6, Term: 7, Command: command.IfRevision(command.Deregister{Key: registry.InstanceKey{Service: sampleService}}, 3)},
	"standing-drain":           standing.Change{Rule: sampleRule, End: true},
	"fallback":                 sampleFallback,
	"keep":                     sampleKeep,
	"config-draft":             draft.Change{Draft: sampleDraft},
	"config-discard":           draft.Change{Discard: 1<<63 | 5},
	"config-discard-explained": draft.Change{Discard: 7, Draft: config.Draft{Author: sampleDraft.Author, Reason: "too large"}},
	"config-draft-replaces":    draft.Change{Draft: sampleDraft, Replaces: 5},
	"config-write-as-of":       config.Write{Ops: []config.Op{{Action: config.Delete, Key: sampleDraft.Ops[0].Key, AsOf: new(uint64(0))}}},
	"config-approve":           config.Write{Author: sampleDraft.Author, Ops: sampleDraft.Ops, Reason: "draft 7 by ann", Draft: 7},
	"signing-key":              rotation.Change{Of: 1<<63 | 5, Next: "fedcba9876543210fedcba9876543210", GraceMs: 18_060_000, At: 1_700_000_000_000},
	"lend":                     mirror.Lend{Loans: []mirror.Loan{sampleLoan}, Forget: true},
	"mirror": mirror.Update{Term: 3, Mirrors: []mirror.Mirror{sampleMirror}, Bulk: true, Drop: "north", Services: []mirror.Change{{
		Key: registry.NewServiceKey("west", "g", "pay"), Remove: []registry.Address{{Cluster: "c", IP: "10.2.0.2", Port: 81}},
		Put: []registry.Spec{{Address: registry.Address{Cluster: "c", IP: "10.2.0.1", Port: 80}, Enabled: true, Healthy: true, Weight: 2, InstanceID: "7"}},
	}}},
	"minimum":          command.ServiceMinimum{Key: sampleService, MinInstances: new(3)},
	"minimum-zero":     command.ServiceMinimum{Key: sampleService, MinInstances: new(0)},
	"minimum-unset":    command.ServiceMinimum{Key: sampleService},
	"service-update":   command.ServiceUpdate{Key: sampleService, Spec: registry.ServiceSpec{Selector: registry.Selector{Type: registry.SelectorNone}}},
	"service-delete":   command.ServiceDelete{Key: sampleService, IfRevision: 12},
	"cluster-update":   command.ClusterUpdate{Key: sampleService, Cluster: registry.Cluster{Name: "c1", Checker: registry.Checker{Type: registry.CheckHTTP, Path: "/up", Headers: "a:b", ExpectedCode: 200, User: "u", Password: "p", Command: "c"}, CheckPort: 81, UseInstancePort: true, Metadata: sampleSpec.Metadata}},
	"cluster-empty":    command.ClusterUpdate{},
	"switch-set":       command.SwitchSet{Entry: "check", Value: "false"},
	"namespace-create": command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "Dev", Description: "for tests"}},
	"namespace-update": command.NamespaceUpdate{Namespace: registry.Namespace{ID: "dev"}},
	"namespace-delete": command.NamespaceDelete{ID: "dev"},
	"cluster-init":     command.ClusterInit{ClusterID: "0123456789abcdef"},
	"term-start":       command.TermStart{Term: 3, Node: "n1", Level: 1},
	"digest-check":     command.DigestCheck{At: 99, Digest: registry.Digest{1, 2, 3}},
	"feature-level":    command.FeatureLevel{Level: 2},
	"members-set":      command.MembersSet{Records: []roster.Record{sampleMember, {ID: "n2"}}},
	"no-op":            command.NoOp{},

	"envelope":        command.Envelope{Command: command.Deregister{Key: sampleKey}, Note: command.Note{Origin: sampleOrigin}, IfRevision: ptr(uint64(0))},
	"envelope-reason": command.Envelope{Command: command.Deregister{Key: sampleKey}, Note: command.Note{Origin: sampleOrigin, Reason: "retired"}},
	"envelope-silent": command.Envelope{Command: command.EvictBatch{Term: 7}, Note: command.Note{SilentMs: []uint32{30_200, 0}}},
	"override-set":    command.OverrideSet{Override: sampleOverride},
	"override-clear":  command.OverrideClear{Key: sampleKey},
	"override-expire": command.OverrideExpire{Term: 7, Now: 1_800_000_600_000},

	"auth-init":         command.AuthInit{Key: "0123456789abcdef0123456789abcdef", Admin: sampleUser},
	"user-create":       command.UserCreate{User: sampleUser},
	"user-update":       command.UserUpdate{User: sampleUser},
	"user-delete":       command.UserDelete{Name: "alice"},
	"admin-grant":       command.AdminSet{User: "alice", Admin: true},
	"person-login":      command.PersonSet{Person: samplePerson},
	"person-bind":       command.PersonSet{Person: samplePerson, Role: "ops"},
	"permission-ahead":  command.PermissionAhead{Permission: samplePermission},
	"webhook-subscribe": outbox.Subscribe{Name: "ops", Filter: sampleHook.Filter},
	"webhook-remove":    outbox.Subscribe{Name: "ops"},
	"webhook-advance":   outbox.Advance{Name: "ops", Progress: sampleHook.Progress},
	"webhook-sighting":  outbox.Sighting{Member: "n3", Presence: outbox.Silent},
	"host-drain": command.HostDrain{
		Keys: []registry.InstanceKey{{Service: registry.NewServiceKey("prod", "SHOP", "orders"), Cluster: "east", IP: "10.0.0.1", Port: 8080}},
		End:  true, Reason: "kernel", Author: "ann", Until: 1_700_000_000_000,
	},
	"auth-mode":         command.AuthModeSet{Mode: account.AuthRemote},
	"admin-withdraw":    command.AdminSet{User: "alice"},
	"role-add":          command.RoleAdd{Binding: sampleBinding},
	"role-remove":       command.RoleRemove{Binding: account.RoleBinding{Role: "ops"}},
	"permission-add":    command.PermissionAdd{Permission: samplePermission},
	"permission-remove": command.PermissionRemove{Permission: samplePermission},
	"token-create":      command.TokenCreate{Token: sampleToken},
	"token-revoke":      command.TokenRevoke{Name: "ci"},
	"logout":            command.Logout{User: "alice", Login: sampleLogouts.Logins[0]},

	"session-publish":      command.SessionPublish{Session: sampleSession, Service: sampleService, Specs: []registry.Spec{sampleSpec, {}}},
	"session-publish-none": command.SessionPublish{Session: registry.SessionInfo{ID: "c"}, Service: sampleService},
	"session-close":        command.SessionClose{Term: 7, Items: []registry.SessionRef{{ID: sampleSession.ID, Published: 300}, {}}, Lost: true},
	"session-close-epochs": command.SessionCloseEpochs{Node: "n1", Epoch: 1_800_000_000_000},
	"restore-chunk":        command.RestoreChunk{ID: "r1", Offset: 4096, Data: "\x00\xff\xfeROLLCALL"},
	"config-write": config.Write{Author: registry.Origin{User: "ann", Addr: "10.0.0.7", Agent: "cli"}, Ops: []config.Op{
		{Action: config.Put, Key: sampleVersion.Key, Gray: sampleVersion.Version.Gray, Value: sampleVersion.Version.Value,
			Keep: config.FieldTags, IfMD5: "0", IfRevision: new(uint64(300))},
		{Action: config.Delete, Key: sampleVersion.Key, IfRevision: new(uint64)}, {Action: config.Purge}, {},
	}},
	"config-write-bounded": config.Write{Reason: "工单 7", Ops: []config.Op{
		{Action: config.Put, Key: sampleVersion.Key, Cause: config.Cause{Kind: config.Promoted, From: 300, Gray: "beta"}},
		{Action: config.Trim, Key: sampleVersion.Key, Through: 200},
	}, Bounds: []config.Bound{{Scope: config.Scope{OnlyHistory: true}, Bytes: 1 << 20}, {Scope: config.Scope{Namespace: "dev"}, Purges: true}}},
	"quota-set-configs":          command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 1 << 20}},
	"token-create-configs":       command.TokenCreate{Token: account.APIToken{Name: "deploy", ConfigAction: "rw"}},
	"quota-set":                  command.QuotaSet{Quota: sampleQuota},
	"namespace-delete-confirmed": command.NamespaceDelete{ID: "dev", Confirmed: true},
	"namespace-delete-cautious":  command.NamespaceDelete{ID: "dev", Cautious: true},

	"restore-switch":      command.RestoreSwitch{ID: "r1", Size: 4107, KeepAccounts: true},
	"restore-switch-live": command.RestoreSwitch{ID: "r1", Size: 4107, KeepLive: true},
	"config-hold":         config.HoldChange{},
	"config-hold-release": config.HoldChange{Release: true},
	"heartbeat-renew":     command.HeartbeatRenew{Key: sampleKey},
	"challenge-batch":     command.ChallengeBatch{Term: 7, Items: []command.ChallengeVerdict{{Claim: sampleClaim, Index: 300, Abandoned: true}, {}}},

	"register-named":           command.Register{Service: sampleService, Spec: sampleSpec, Named: command.AllFields},
	"register-id":              command.Register{Service: sampleService, Spec: registry.Spec{InstanceID: "mine-1"}},
	"update-named":             command.Update{Service: sampleService, Spec: sampleSpec, Named: command.FieldAddress},
	"patch-named":              command.Patch{Key: sampleKey, Weight: ptr(1.0), Named: command.FieldAddress | command.FieldEnabled},
	"deregister-by-client":     command.Deregister{Key: sampleKey, ByClient: true, ClientIP: "10.0.0.9"},
	"service-create-ephemeral": command.ServiceCreate{Key: sampleService, Ephemeral: true},
	"session-publish-numbered": command.SessionPublish{Session: sampleSession, Service: sampleService, Specs: []registry.Spec{{InstanceID: "mine-1"}}, Sequence: 9, Withdrawn: []registry.Address{sampleSpec.Address, {}}, Batch: true, Deadline: 1_800_000_003_000},
	"register-over-grpc":       command.Register{Service: sampleService, Spec: sampleSpec, OverGRPC: true},
	"patch-lasting":            command.Patch{Key: sampleKey, Enabled: new(false), Named: command.AllFields, Lasting: true},
	"metadata-batch-lasting":   command.MetadataBatch{Service: sampleService, Metadata: sampleSpec.Metadata, Lasting: true},
	"override-set-drain": command.OverrideSet{Override: registry.Override{
		Key: sampleKey, Enabled: new(false), Drain: &registry.Drain{Host: true, Reason: "canary", Author: "alice", Until: 1_800_000_003_000},
	}},
	"deregister-called":      command.Deregister{Key: sampleKey, Call: command.Call{Index: 300, AtLeast: true}},
	"session-publish-called": command.SessionPublish{Session: sampleSession, Service: sampleService, Call: command.Call{Index: 300, AtLeast: true}},
	"publish-batch-called":   command.PublishBatch{Publishes: []command.SessionPublish{{}, {Session: sampleSession, Call: command.Call{Index: 300}}}},
	"override-set-keeps":     command.OverrideSet{Override: registry.Override{Key: sampleKey, Enabled: new(false)}, KeepsEnabled: true, KeepsValues: true},
	"publish-batch": command.PublishBatch{Publishes: []command.SessionPublish{
		{Session: sampleSession, Service: sampleService, Specs: []registry.Spec{sampleSpec}, Sequence: 9, Batch: true, Deadline: 1_800_000_003_000},
		{Session: sampleSession, Sequence: 10, Withdrawn: []registry.Address{sampleSpec.Address}}, {},
	}},
}

var (
	sampleToken = account.APIToken{Name: "ci", Signs: true, Verifier: "ab", Namespaces: []string{"dev", ""},
		Action: "rw", Created: 1_800_000_000_000, Expires: 1_900_000_000_000}
	samplePerson  = account.Person{User: "OIDC_ann", Issuer: "https://id.example.com", Subject: "4711", Stamp: "s", Roles: []string{"dev", "ops"}}
	sampleLogouts = account.Logouts{User: "alice", Cutoff: 7, Logins: []account.Login{{Expires: 9, ID: 1 << 63}, {}}}
)

var (
	sampleHead = outbox.Head{LastSeq: 9, Lost: []string{"n2", "n3"}}
	sampleHook = outbox.Hook{Name: "ops", Filter: outbox.Filter{Kinds: 6, Namespaces: []string{"dev", "prod"}},
		Progress: outbox.Progress{Position: 7, Delivered: 4, Announced: 1, Pace: 1_800_000_000_000}, Skipped: 2, SkippedAt: 5}
	sampleWebhookEvent = outbox.Event{Seq: 8, Stamp: outbox.Stamp{Index: 20, Time: 21}, Kind: outbox.InstanceDrained,
		Namespace: "dev", Group: "g", Name: "orders", Gray: "beta", Revision: 19, Instance: sampleSpec.Address, Until: 22, Since: 18,
		User: "alice", Addr: "10.0.0.9", Reason: "deploy", Cause: outbox.ByExpiry}
	sampleOutage = outbox.Outage{Service: sampleService, Since: 3}
)

var sampleGap = outbox.Gap{Service: sampleService, Since: 5, Until: 9, Cause: outbox.ByExpiry, Deleted: true}

var sampleRule = standing.Rule{
	Selector: standing.Selector{Namespace: "prod", Group: "shop", Service: "pay", Terms: []string{"cluster!=east", "metadata.zone=a"}},
	Reason:   "power work", Author: "ann", Until: 9000, Since: 1000, Index: 7,
}
