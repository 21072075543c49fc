package apiv1

import "time"

// BackupManifest describes a backup. It is also the second line of a backup file.
type BackupManifest struct {
	Node    string    `json:"node" doc:"The node that took the backup."`
	Version string    `json:"version" doc:"Its version of rollcall."`
	Created time.Time `json:"created"`
	BackupContents
	StateBytes int64 `json:"stateBytes" doc:"Length of the compressed state in the file."`
}

// BackupContents is the part of a manifest that follows from the state.
type BackupContents struct {
	ClusterID string `json:"clusterId"`
	Index     uint64 `json:"index"`
	Term      uint64 `json:"term"`
	Level     uint32 `json:"featureLevel"`
	Services  int    `json:"services"`
	Instances int    `json:"instances"`
	Sessions  int    `json:"sessions"`
	Users     int    `json:"users"`
	Configs   int    `json:"configs,omitempty" doc:"Configurations with a formal or a gray content."`
	Digest    string `json:"digest" doc:"Of what a restore keeps: not cluster id, members, revisions, change stamps."`
}

// RestoreResult describes a restore.
type RestoreResult struct {
	Index         uint64           `json:"index" doc:"An index at which the cluster holds the backup."`
	Restored      BackupManifest   `json:"restored"`
	Replaced      BackupContents   `json:"replaced"`
	KeptAccounts  bool             `json:"keptAccounts" doc:"The cluster kept its own accounts: because the backup is its own, on request, or because the backup had no administrator with a chosen password."`
	KeptLive      bool             `json:"keptLive" doc:"The cluster kept its ephemeral instances and Dubbo's mappings. False for an exact restore."`
	MemoryUnknown []string         `json:"memoryUnknown,omitempty" doc:"Members that did not tell their memory, so the backup may not fit there."`
	Revived       *RevivedAccounts `json:"revived,omitempty" doc:"Absent when the restore gave nobody more access."`

	DroppedDrafts int `json:"droppedDrafts,omitempty" doc:"Drafts of configurations that the cluster has lost, as it does with another cluster's backup. Backups hold none."`

	LeftOut      int          `json:"leftOut,omitempty" doc:"Ephemeral instances of the backup that were left out, because the fallback of their service has available instances."`
	LeftOutAmong []ServiceKey `json:"leftOutAmong,omitempty" doc:"Their services."`
}

// RestoreOptions say what a restore may replace.
type RestoreOptions struct {
	// AllowForeign replaces the services of a cluster by those of another.
	AllowForeign bool
	// KeepAccounts says whether the cluster keeps its users, permissions, tokens and revocations. With nil it does
	// so if the backup is its own and the restore is not Exact.
	KeepAccounts *bool
	// Exact also replaces what running clients have registered.
	Exact bool
	// IgnoreMemory restores a backup that does not fit the memory of every member.
	IgnoreMemory bool
}

// RevivedAccounts lists the credentials and rights that work after a restore and did not before.
type RevivedAccounts struct {
	Users       []string `json:"users,omitempty" doc:"Users that the cluster did not have."`
	Passwords   []string `json:"passwords,omitempty" doc:"Users whose former password works again, and its login tokens unless their signing key has ended."`
	Logins      []string `json:"logins,omitempty" doc:"Users whose logged-out tokens work again."`
	Tokens      []string `json:"tokens,omitempty" doc:"API tokens and access keys, by name."`
	Roles       []string `json:"roles,omitempty"`
	Permissions []string `json:"permissions,omitempty"`
}
