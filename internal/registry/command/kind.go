package command

// Kind is the kind of a Command: the number of its field in the Command message of
// the log. Numbers are for good, see docs/formats.md.
type Kind uint8

// The kinds of commands, each with its type's name.
const (
	KindRegister         Kind = 4
	KindDeregister       Kind = 5
	KindUpdate           Kind = 6
	KindPatch            Kind = 7
	KindMetadataBatch    Kind = 8
	KindHealthBatch      Kind = 9
	KindProbeBatch       Kind = 10
	KindEvictBatch       Kind = 11
	KindServiceCreate    Kind = 12
	KindServiceUpdate    Kind = 13
	KindServiceDelete    Kind = 14
	KindClusterUpdate    Kind = 15
	KindSwitchSet        Kind = 16
	KindNamespaceCreate  Kind = 17
	KindNamespaceUpdate  Kind = 18
	KindNamespaceDelete  Kind = 19
	KindClusterInit      Kind = 20
	KindTermStart        Kind = 21
	KindDigestCheck      Kind = 22
	KindFeatureLevel     Kind = 23
	KindNoOp             Kind = 24
	KindAuthInit         Kind = 25
	KindUserCreate       Kind = 26
	KindUserUpdate       Kind = 27
	KindUserDelete       Kind = 28
	KindRoleAdd          Kind = 29
	KindRoleRemove       Kind = 30
	KindPermissionAdd    Kind = 31
	KindPermissionRemove Kind = 32

	KindSessionPublish     Kind = 33
	KindSessionClose       Kind = 34
	KindSessionCloseEpochs Kind = 35

	KindEnvelope       Kind = 36
	KindOverrideSet    Kind = 37
	KindOverrideClear  Kind = 38
	KindOverrideExpire Kind = 39

	KindMembersSet Kind = 40

	KindChallengeBatch Kind = 41
	KindHeartbeatRenew Kind = 42

	KindTokenCreate Kind = 43
	KindTokenRevoke Kind = 44
	KindLogout      Kind = 45

	KindRestoreChunk  Kind = 46
	KindRestoreSwitch Kind = 47

	KindQuotaSet Kind = 48

	// KindConfigWrite changes configurations. Its type is not part of this package.
	KindConfigWrite Kind = 49

	// KindConfigHold sets or releases the hold on absent configurations. Its type is not part of this package.
	KindConfigHold Kind = 50

	KindAdminSet Kind = 51

	KindPersonSet       Kind = 52
	KindPermissionAhead Kind = 53

	// The kinds of webhooks. Their types are not part of this package.
	KindWebhookSubscribe Kind = 54
	KindWebhookAdvance   Kind = 55
	KindWebhookSighting  Kind = 56

	KindPublishBatch Kind = 57

	KindServiceMinimum Kind = 58

	KindAttempt Kind = 59

	// KindStandingDrain sets or ends a drain by selector. Its type is not part of this package.
	KindStandingDrain Kind = 60
	// KindFallback sets or removes the fallback of a namespace or group. Its type is not part of this package.
	KindFallback Kind = 61
	// KindMirror writes to the mirrors of links, and KindLend records what is lent to them. Their types are not part of this package.
	KindMirror Kind = 62
	KindLend   Kind = 63

	// KindKeep keeps a mirror beyond its TTL. Its type is not part of this package.
	KindKeep Kind = 64

	// KindSigningKey replaces the key that signs tokens, or marks it as exposed. Its type is not part of this package.
	KindSigningKey Kind = 65

	// KindConfigDraft stores or discards a draft of configurations. Its type is not part of this package.
	KindConfigDraft Kind = 66

	KindAuthModeSet Kind = 67

	KindHostDrain Kind = 68

	// KindEnd is above all kinds.
	KindEnd Kind = 69
)

// MinServingLevel is the lowest feature level at which a node serves, which is that of release 1.4.0. Lower levels occur
// only in stored data: Apply replays it by their rules, and the first leader then raises the level.
const MinServingLevel = 24

// LevelSessions is the feature level from which on sessions publish, and namespaces without
// a record are forgotten with their last service; the level before it is 1. Levels are numbers of the replicated state, see FeatureLevel.
const LevelSessions = 2

// LevelOperations is the feature level of overrides, the timeline, conditional writes and
// member records.
const LevelOperations = 3

// LevelTokens is the feature level of API tokens and log-outs.
const LevelTokens = 4

// LevelMirrors is the feature level from which a session that takes over a mirror ends it; see
// registry.KeyMirror.
const LevelMirrors = 4

// LevelClaims is the feature level of edits, challenges, sequence numbers of publishes, ids that
// clients choose, IPv6 addresses in brackets and the announced kind of a service.
const LevelClaims = 5

// LevelRestore is the feature level from which a restore passes through the log.
const LevelRestore = 6

// LevelQuotas is the feature level of the quotas of namespaces.
const LevelQuotas = 7

// LevelConfigs is the feature level of configurations.
const LevelConfigs = 8

// LevelLiveClients is the feature level from which a restore can keep what running clients have
// registered, and an empty cluster leaves them their copies of configurations.
const LevelLiveClients = 9

// LevelHistory is the feature level from which the history of configurations keeps reasons and causes
// and gives way to what clients need, and configurations have a quota.
const LevelHistory = 10

// LevelAdmins is the feature level from which the administrator's role can be granted and withdrawn.
const LevelAdmins = 11

// LevelSignIn is the feature level of people who sign in through LDAP or OpenID Connect.
const LevelSignIn = 12

// LevelWebhooks is the feature level of the outbox of webhooks.
const LevelWebhooks = 12

// LevelPublishBatch is the feature level from which one command carries several services of a connection.
const LevelPublishBatch = 13

// LevelLastingEdits is the feature level from which every kind of instance can have an edit, a drain has terms
// of its own, and a persistent instance remembers its protocol and the health that was asked for.
const LevelLastingEdits = 14

// LevelOutages is the feature level from which outages of services are recorded without a webhook too, and with their cause,
// and from which an event that a webhook passes without a delivery counts as skipped.
const LevelOutages = 15

// LevelMinimums is the feature level from which a service can have a minimum of instances, and outages are kept after their end.
const LevelMinimums = 16

// LevelAttempts is the feature level from which a follower repeats a registration or deregistration that was lost with its leader.
const LevelAttempts = 17

// LevelKeptDrains is the feature level from which a restore that keeps running clients also keeps the drains of absent and
// persistent instances as they are.
const LevelKeptDrains = 17

// LevelStandingDrains is the feature level of drains by selector.
const LevelStandingDrains = 18

// LevelFallbacks is the feature level from which a service can borrow the instances of another.
const LevelFallbacks = 19

// LevelLinks is the feature level from which a namespace can mirror one of another cluster.
const LevelLinks = 19

// LevelEndedClaims is the feature level from which a deregistration waits for no verdict on a claim that has ended.
const LevelEndedClaims = 20

// LevelCalls is the feature level from which a deregistration ends only the operators' values that are older than its Call.
const LevelCalls = 21

// LevelKeptMirrors is the feature level from which an operator can keep a mirror beyond its TTL.
const LevelKeptMirrors = 22

// LevelKeyRotation is the feature level from which the signing key can be replaced.
const LevelKeyRotation = 23

// LevelDrafts is the feature level of drafts of configurations, and of the actions rd and rda.
const LevelDrafts = 23

// LevelRepeats is the feature level from which a publish that changes nothing leaves a draft ready.
const LevelRepeats = 24

// LevelDiscards is the feature level from which webhooks hear of a discarded draft.
const LevelDiscards = 24

// LevelAuthMode is the feature level from which the cluster stores who needs a login, and a restore keeps an administrator.
const LevelAuthMode = 25

// LevelHostDrains is the feature level from which one command drains all instances of a host.
const LevelHostDrains = 26

// LevelLateEviction is the feature level from which a long heartbeat timeout postpones an eviction whose timeout is not set.
const LevelLateEviction = 27

// LevelHeldReads is the feature level from which empty-cluster protection covers reads as well as listeners.
const LevelHeldReads = 27

// LevelKeptDrafts is the feature level from which a restore of the cluster's own backup keeps the present drafts, and
// judges the backup's standing drains by the leader's clock.
const LevelKeptDrafts = 27

// LevelNamespaceAccess is the feature level from which the access that names only one namespace ends with it.
const LevelNamespaceAccess = 27

// LevelDraftDecisions is the feature level from which the state keeps what became of a draft, a draft can replace
// another, and Apply checks that a write rests on all contents of a key.
const LevelDraftDecisions = 28

// LevelEncryptedPeers is the feature level from which no member runs 1.4.0, so that nodes refuse its handshake.
// It changes no rule of Apply.
const LevelEncryptedPeers = 28

// LevelReasons is the feature level from which the timeline keeps the reason that was given for a change.
const LevelReasons = 28

// LevelTags is the feature level from which a condition can name the tag of settings.
const LevelTags = 28

// Level is the feature level that a kind needs. Below it the kind must not be proposed:
// members of an older version stop at an entry that they cannot read.
func (k Kind) Level() uint32 {
	switch {
	case k > KindAuthModeSet:
		return LevelHostDrains
	case k > KindConfigDraft:
		return LevelAuthMode
	case k > KindKeep:
		return LevelKeyRotation
	case k > KindLend:
		return LevelKeptMirrors
	case k > KindStandingDrain:
		return LevelFallbacks
	case k > KindAttempt:
		return LevelStandingDrains
	case k > KindServiceMinimum:
		return LevelAttempts
	case k > KindPublishBatch:
		return LevelMinimums
	case k > KindWebhookSighting:
		return LevelPublishBatch
	case k > KindAdminSet:
		return LevelSignIn
	case k > KindConfigHold:
		return LevelAdmins
	case k > KindConfigWrite:
		return LevelLiveClients
	case k > KindQuotaSet:
		return LevelConfigs
	case k > KindRestoreSwitch:
		return LevelQuotas
	case k > KindLogout:
		return LevelRestore
	case k == KindChallengeBatch || k == KindHeartbeatRenew:
		return LevelClaims
	case k > KindMembersSet:
		return LevelTokens
	case k > KindSessionCloseEpochs:
		return LevelOperations
	case k >= KindSessionPublish:
		return LevelSessions
	}
	return 1
}

// CommandKind is KindRegister.
func (Register) CommandKind() Kind { return KindRegister }

// CommandKind is KindDeregister.
func (Deregister) CommandKind() Kind { return KindDeregister }

// CommandKind is KindUpdate.
func (Update) CommandKind() Kind { return KindUpdate }

// CommandKind is KindPatch.
func (Patch) CommandKind() Kind { return KindPatch }

// CommandKind is KindMetadataBatch.
func (MetadataBatch) CommandKind() Kind { return KindMetadataBatch }

// CommandKind is KindHealthBatch.
func (HealthBatch) CommandKind() Kind { return KindHealthBatch }

// CommandKind is KindProbeBatch.
func (ProbeBatch) CommandKind() Kind { return KindProbeBatch }

// CommandKind is KindEvictBatch.
func (EvictBatch) CommandKind() Kind { return KindEvictBatch }

// CommandKind is KindServiceCreate.
func (ServiceCreate) CommandKind() Kind { return KindServiceCreate }

// CommandKind is KindServiceUpdate.
func (ServiceUpdate) CommandKind() Kind { return KindServiceUpdate }

// CommandKind is KindServiceMinimum.
func (ServiceMinimum) CommandKind() Kind { return KindServiceMinimum }

// CommandKind is KindServiceDelete.
func (ServiceDelete) CommandKind() Kind { return KindServiceDelete }

// CommandKind is KindClusterUpdate.
func (ClusterUpdate) CommandKind() Kind { return KindClusterUpdate }

// CommandKind is KindSwitchSet.
func (SwitchSet) CommandKind() Kind { return KindSwitchSet }

// CommandKind is KindNamespaceCreate.
func (NamespaceCreate) CommandKind() Kind { return KindNamespaceCreate }

// CommandKind is KindNamespaceUpdate.
func (NamespaceUpdate) CommandKind() Kind { return KindNamespaceUpdate }

// CommandKind is KindNamespaceDelete.
func (NamespaceDelete) CommandKind() Kind { return KindNamespaceDelete }

// CommandKind is KindClusterInit.
func (ClusterInit) CommandKind() Kind { return KindClusterInit }

// CommandKind is KindTermStart.
func (TermStart) CommandKind() Kind { return KindTermStart }

// CommandKind is KindDigestCheck.
func (DigestCheck) CommandKind() Kind { return KindDigestCheck }

// CommandKind is KindFeatureLevel.
func (FeatureLevel) CommandKind() Kind { return KindFeatureLevel }

// CommandKind is KindNoOp.
func (NoOp) CommandKind() Kind { return KindNoOp }

// CommandKind is KindAuthInit.
func (AuthInit) CommandKind() Kind { return KindAuthInit }

// CommandKind is KindUserCreate.
func (UserCreate) CommandKind() Kind { return KindUserCreate }

// CommandKind is KindUserUpdate.
func (UserUpdate) CommandKind() Kind { return KindUserUpdate }

// CommandKind is KindUserDelete.
func (UserDelete) CommandKind() Kind { return KindUserDelete }

// CommandKind is KindAdminSet.
func (AdminSet) CommandKind() Kind { return KindAdminSet }

// CommandKind is KindRoleAdd.
func (RoleAdd) CommandKind() Kind { return KindRoleAdd }

// CommandKind is KindRoleRemove.
func (RoleRemove) CommandKind() Kind { return KindRoleRemove }

// CommandKind is KindPermissionAdd.
func (PermissionAdd) CommandKind() Kind { return KindPermissionAdd }

// CommandKind is KindPermissionRemove.
func (PermissionRemove) CommandKind() Kind { return KindPermissionRemove }

// CommandKind is KindSessionPublish.
func (SessionPublish) CommandKind() Kind { return KindSessionPublish }

// CommandKind is KindPublishBatch.
func (PublishBatch) CommandKind() Kind { return KindPublishBatch }

// CommandKind is KindSessionClose.
func (SessionClose) CommandKind() Kind { return KindSessionClose }

// CommandKind is KindSessionCloseEpochs.
func (SessionCloseEpochs) CommandKind() Kind { return KindSessionCloseEpochs }

// CommandKind is KindTokenCreate.
func (TokenCreate) CommandKind() Kind { return KindTokenCreate }

// CommandKind is KindTokenRevoke.
func (TokenRevoke) CommandKind() Kind { return KindTokenRevoke }

// CommandKind is KindLogout.
func (Logout) CommandKind() Kind { return KindLogout }

// CommandKind is KindPersonSet.
func (PersonSet) CommandKind() Kind { return KindPersonSet }

// CommandKind is KindPermissionAhead.
func (PermissionAhead) CommandKind() Kind { return KindPermissionAhead }

// CommandKind is KindAuthModeSet.
func (AuthModeSet) CommandKind() Kind { return KindAuthModeSet }
