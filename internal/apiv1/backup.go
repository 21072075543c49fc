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
	Digest    string `json:"digest" doc:"Of what a restore keeps: not cluster id, members, revisions, change stamps."`
}

// RestoreResult describes a restore.
type RestoreResult struct {
	Index        uint64         `json:"index" doc:"Where the log of the cluster goes on."`
	Restored     BackupManifest `json:"restored"`
	Replaced     BackupContents `json:"replaced"`
	KeptAccounts bool           `json:"keptAccounts" doc:"The backup had no accounts, so the cluster kept its own."`
}
