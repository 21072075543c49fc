package state

import "github.com/rollcall-io/rollcall/internal/registry/command"

// Rules names the rules of Apply that depend on the feature level. Each method is true at the newest level, and its
// comment says what happens at the levels where it is false.
//
// These conditions are part of the stored format: a node replays an old log by them, and must reach the digests that
// the log records. Never change or remove one. The rules for configurations and webhooks that need no State stand in
// internal/config, internal/limits/usage and internal/webhook/outbox, which are given the level.
type Rules uint32

// Rules returns the rules of the state's feature level.
func (s *State) Rules() Rules { return Rules(s.Globals.Level) }

// ForgetsNamespaces reports whether a namespace without a record ends with its last service. Otherwise it stays.
func (r Rules) ForgetsNamespaces() bool { return r >= command.LevelSessions }

// RecordsTimeline reports whether changes leave events in the timeline. Otherwise it stays empty.
func (r Rules) RecordsTimeline() bool { return r >= command.LevelOperations }

// AcceptsWiderNames reports whether a service's name may be one that registry.ValidateClassicKey refuses.
func (r Rules) AcceptsWiderNames() bool { return r >= command.LevelOperations }

// EndsMirrors reports whether a session that takes over a mirrored instance ends it. Otherwise it waits behind the session.
func (r Rules) EndsMirrors() bool { return r >= command.LevelMirrors }

// KeepsEdits reports whether a change of a gRPC client's instance is stored as an edit. Otherwise it changes the claim.
func (r Rules) KeepsEdits() bool { return r >= command.LevelClaims }

// SettlesClaims reports whether rival claims on an address are challenged, expire while they wait, and replace an
// instance that turns unhealthy. Otherwise a claim waits until its owner or the one before it leaves.
func (r Rules) SettlesClaims() bool { return r >= command.LevelClaims }

// AnnouncesManual reports whether it is a visible change that a service becomes one made by hand. No list depends on
// that, but it is part of the log's results.
func (r Rules) AnnouncesManual() bool { return r >= command.LevelClaims }

// AcceptsBrackets reports whether an IPv6 address may be in brackets. Otherwise its command is refused.
func (r Rules) AcceptsBrackets() bool { return r >= command.LevelClaims }

// DropsFutureMinutes reports whether a new minute of the timeline drops later ones, which came from a clock that was
// ahead. Otherwise it is appended behind them.
func (r Rules) DropsFutureMinutes() bool { return r >= command.LevelRestore }

// HasConfigs reports whether the state holds configurations. A backup without them leaves the cluster its own.
func (r Rules) HasConfigs() bool { return r >= command.LevelConfigs }

// ProtectsEmptyCluster reports whether a cluster that has had no configurations leaves clients their copies.
func (r Rules) ProtectsEmptyCluster() bool { return r >= command.LevelLiveClients }

// SharesTexts reports whether equal texts of configurations count once. Otherwise each copy counts.
func (r Rules) SharesTexts() bool { return r >= command.LevelHistory }

// IgnoresRepeatedValues reports whether an update that repeats a client's own value makes no edit. Otherwise every
// value counts as an edit.
func (r Rules) IgnoresRepeatedValues() bool { return r >= command.LevelHistory }

// UnpacksBatches reports whether a command.PublishBatch is applied. Otherwise it is refused.
func (r Rules) UnpacksBatches() bool { return r >= command.LevelPublishBatch }

// LastingEdits reports whether every kind of instance can have an edit, and a drain has terms of its own.
func (r Rules) LastingEdits() bool { return r >= command.LevelLastingEdits }

// RecordsOutages reports whether outages are recorded without a webhook too, and with their cause.
func (r Rules) RecordsOutages() bool { return r >= command.LevelOutages }

// CountsSkippedEvents reports whether an event that a webhook passes without a delivery counts as skipped.
func (r Rules) CountsSkippedEvents() bool { return r >= command.LevelOutages }

// KeepsEndedOutages reports whether an outage is kept after its end. Otherwise it is forgotten.
func (r Rules) KeepsEndedOutages() bool { return r >= command.LevelMinimums }

// UnpacksAttempts reports whether a command.Attempt is applied. Otherwise it is refused.
func (r Rules) UnpacksAttempts() bool { return r >= command.LevelAttempts }

// KeepsDrains reports whether a restore that keeps running clients also keeps the drains of absent and persistent
// instances. Otherwise the backup's count.
func (r Rules) KeepsDrains() bool { return r >= command.LevelKeptDrains }

// HasFallbacks reports whether the state holds fallbacks. A backup without them leaves the cluster its own.
func (r Rules) HasFallbacks() bool { return r >= command.LevelFallbacks }

// PublishesOnce reports whether an entry's changes of lists are published together. Otherwise the deletion of a
// namespace publishes those before it, which outages can depend on.
func (r Rules) PublishesOnce() bool { return r >= command.LevelFallbacks }

// CompletesWithdrawals reports whether a deregistration is complete once the claim that it challenged has ended.
// Otherwise it waits for the verdict.
func (r Rules) CompletesWithdrawals() bool { return r >= command.LevelEndedClaims }

// DatesEdits reports whether an operator's values have an age, so that a deregistration ends only the older ones.
// Otherwise it ends all.
func (r Rules) DatesEdits() bool { return r >= command.LevelCalls }

// KeepsSigningKey reports whether a restore considers the cluster's present signing keys. Otherwise it takes the backup's.
func (r Rules) KeepsSigningKey() bool { return r >= command.LevelKeyRotation }

// AnnouncesDiscards reports whether webhooks hear of a discarded draft.
func (r Rules) AnnouncesDiscards() bool { return r >= command.LevelDiscards }

// KeepsAdministrator reports whether a restore of a backup without accounts keeps the cluster's first user.
func (r Rules) KeepsAdministrator() bool { return r >= command.LevelAuthMode }

// EvictsLate reports whether a long heartbeat timeout postpones an eviction whose timeout is not set. Otherwise that
// timeout is the default.
func (r Rules) EvictsLate() bool { return r >= command.LevelLateEviction }

// IgnoresGenerated reports whether a cluster with only generated configurations still counts as empty.
func (r Rules) IgnoresGenerated() bool { return r >= command.LevelHeldReads }

// KeepsDrafts reports whether a restore of the cluster's own backup keeps the present drafts. Otherwise it drops them.
func (r Rules) KeepsDrafts() bool { return r >= command.LevelKeptDrafts }

// RecordsDecisions reports whether a draft leaves a record of its end. Otherwise it just goes.
func (r Rules) RecordsDecisions() bool { return r >= command.LevelDraftDecisions }

// EndsRulesByClock reports whether a restore judges the backup's standing drains by the leader's clock. Otherwise it
// uses the log's time.
func (r Rules) EndsRulesByClock() bool { return r >= command.LevelKeptDrafts }

// EndsNamespaceAccess reports whether the access that names only one namespace ends with it. Otherwise it stays.
func (r Rules) EndsNamespaceAccess() bool { return r >= command.LevelNamespaceAccess }

// ComparesTags reports whether a condition can be a tag. Otherwise it is a revision, which only instances, services and overrides have.
func (r Rules) ComparesTags() bool { return r >= command.LevelTags }
