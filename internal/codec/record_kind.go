package codec

import (
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Domain is the part of the state that a kind of record belongs to.
type Domain uint8

// The domains.
const (
	// DomainCluster describes the cluster itself.
	DomainCluster Domain = iota + 1
	// DomainNaming is services, instances and all that belongs to them.
	DomainNaming
	// DomainAccounts is users, permissions and tokens.
	DomainAccounts
	// DomainConfigs is configurations and their histories.
	DomainConfigs
)

// RecordInfo describes a kind of record.
type RecordInfo struct {
	Name string
	// Level is the feature level from which a state may hold the kind.
	Level  uint32
	Domain Domain
	// InBackup is false for what belongs to one cluster, or to requests that were in flight.
	InBackup bool
}

// recordKinds is the only list of the kinds: a record without a row here cannot be decoded.
var recordKinds = [...]RecordInfo{
	RecordGlobals:     {"globals", 1, DomainCluster, true},
	RecordSwitches:    {"switches", 1, DomainNaming, true},
	RecordKnown:       {"known namespace", 1, DomainNaming, true},
	RecordNamespace:   {"namespace", 1, DomainNaming, true},
	RecordService:     {"service", 1, DomainNaming, true},
	RecordInstance:    {"instance", 1, DomainNaming, true},
	RecordTombstone:   {"tombstone", 1, DomainNaming, false},
	RecordUser:        {"user", 1, DomainAccounts, true},
	RecordBinding:     {"role binding", 1, DomainAccounts, true},
	RecordPermission:  {"permission", 1, DomainAccounts, true},
	RecordAuthKey:     {"signing key", 1, DomainAccounts, true},
	RecordSession:     {"session", command.LevelSessions, DomainNaming, true},
	RecordPublication: {"publication", command.LevelSessions, DomainNaming, true},
	RecordCovered:     {"waiting claims", command.LevelSessions, DomainNaming, true},
	RecordSessionMark: {"session mark", command.LevelSessions, DomainNaming, false},
	RecordOverride:    {"override", command.LevelOperations, DomainNaming, true},
	RecordEvent:       {"event", command.LevelOperations, DomainNaming, true},
	RecordMinute:      {"minute", command.LevelOperations, DomainNaming, true},
	RecordMember:      {"member", command.LevelOperations, DomainCluster, false},
	RecordAPIToken:    {"API token", command.LevelTokens, DomainAccounts, true},
	RecordLogouts:     {"log-outs", command.LevelTokens, DomainAccounts, true},
	RecordEdit:        {"edit", command.LevelClaims, DomainNaming, true},
	RecordChallenge:   {"challenge", command.LevelClaims, DomainNaming, true},
	RecordStagedChunk: {"staged chunk", command.LevelRestore, DomainCluster, false},
	RecordQuota:       {"quota", command.LevelQuotas, DomainNaming, true},

	RecordConfigVersion: {"configuration", command.LevelConfigs, DomainConfigs, true},
	RecordPerson:        {"person", command.LevelSignIn, DomainAccounts, true},

	RecordOutboxHead:   {"outbox", command.LevelWebhooks, DomainCluster, false},
	RecordWebhook:      {"webhook", command.LevelWebhooks, DomainCluster, false},
	RecordWebhookEvent: {"webhook event", command.LevelWebhooks, DomainCluster, false},
	RecordOutage:       {"outage", command.LevelWebhooks, DomainCluster, false},
	RecordGap:          {"gap", command.LevelMinimums, DomainCluster, false},

	RecordStandingDrain: {"standing drain", command.LevelStandingDrains, DomainNaming, true},
	RecordFallback:      {"fallback", command.LevelFallbacks, DomainNaming, true},
	RecordMirror:        {"mirror", command.LevelLinks, DomainNaming, true}, // so that a restore knows which services to leave out
	RecordLoan:          {"loan", command.LevelLinks, DomainCluster, false},
	RecordKeep:          {"keep", command.LevelKeptMirrors, DomainCluster, false},
	RecordKeyRing:       {"key ring", command.LevelKeyRotation, DomainAccounts, true},
	RecordDraft:         {"draft", command.LevelDrafts, DomainConfigs, false},
	RecordDecision:      {"decision on a draft", command.LevelDraftDecisions, DomainConfigs, false},
}

// Info describes the kind. It is the zero value for a kind that this build does not know.
func (k RecordKind) Info() RecordInfo {
	if int(k) >= len(recordKinds) {
		return RecordInfo{}
	}
	return recordKinds[k]
}

// Known reports whether this build knows the kind.
func (k RecordKind) Known() bool { return k.Info().Name != "" }

// RecordKinds lists all known kinds in ascending order.
func RecordKinds() (kinds []RecordKind) {
	for k := range RecordKind(len(recordKinds)) {
		if k.Known() {
			kinds = append(kinds, k)
		}
	}
	return kinds
}
