package apiv1

import "cmp"

// Quota limits the growth of a namespace.
type Quota struct {
	Instances   int64 `json:"instances,omitempty" minimum:"0" doc:"0 or absent: no limit."`
	Services    int64 `json:"services,omitempty" minimum:"0" doc:"0 or absent: no limit. Empty services count until they are removed."`
	Bytes       int64 `json:"bytes,omitempty" minimum:"0" doc:"Estimated memory. 0 or absent: no limit. Configurations do not count."`
	ConfigBytes int64 `json:"configBytes,omitempty" minimum:"0" doc:"Estimated memory of configurations with their history. 0 or absent: no limit."`
}

// QuotaPut replaces a quota. A client that knows no limit for configurations leaves that one as it is.
type QuotaPut struct {
	Instances   int64  `json:"instances,omitempty" minimum:"0" doc:"0 or absent: no limit."`
	Services    int64  `json:"services,omitempty" minimum:"0" doc:"0 or absent: no limit."`
	Bytes       int64  `json:"bytes,omitempty" minimum:"0" doc:"0 or absent: no limit."`
	ConfigBytes *int64 `json:"configBytes,omitempty" minimum:"0" doc:"0: no limit. Absent: unchanged."`
}

// QuotaPatch changes some limits of a quota.
type QuotaPatch struct {
	Instances   *int64 `json:"instances,omitempty" minimum:"0" doc:"0: no limit. Absent: unchanged."`
	Services    *int64 `json:"services,omitempty" minimum:"0" doc:"0: no limit. Absent: unchanged."`
	Bytes       *int64 `json:"bytes,omitempty" minimum:"0" doc:"0: no limit. Absent: unchanged."`
	ConfigBytes *int64 `json:"configBytes,omitempty" minimum:"0" doc:"0: no limit. Absent: unchanged."`
}

// Over returns q with the limits that the patch names.
func (p QuotaPatch) Over(q Quota) Quota {
	return Quota{*cmp.Or(p.Instances, &q.Instances), *cmp.Or(p.Services, &q.Services), *cmp.Or(p.Bytes, &q.Bytes), *cmp.Or(p.ConfigBytes, &q.ConfigBytes)}
}

// Usage is what a namespace holds.
type Usage struct {
	Instances int64 `json:"instances"`
	Services  int64 `json:"services"`
	Bytes     int64 `json:"bytes" doc:"Estimated memory."`
}

// NamespaceQuota is a namespace's quota and usage.
type NamespaceQuota struct {
	Namespace string      `json:"namespace"`
	Quota     Quota       `json:"quota"`
	Used      Usage       `json:"used"`
	Configs   ConfigUsage `json:"configs,omitzero"`
	Tag       uint64      `json:"tag,omitempty" doc:"For If-Match. Absent, which means 0, without a limit."`
}

// StateBudget is the size of the replicated state and its limit.
type StateBudget struct {
	UsedBytes   int64  `json:"usedBytes" doc:"Estimated memory of the state."`
	BudgetBytes int64  `json:"budgetBytes" doc:"0 when the budget is off."`
	Node        string `json:"node" doc:"The member whose budget it is."`

	Configs           ConfigUsage `json:"configs,omitzero" doc:"Part of usedBytes."`
	HistoryShareBytes int64       `json:"historyShareBytes,omitempty" doc:"The part of the budget that the history of configurations may take."`
}

// NodeMemory is one member's memory limit and how much of it the state takes.
type NodeMemory struct {
	LimitBytes        int64         `json:"limitBytes" doc:"0 when no limit is known."`
	LimitSource       string        `json:"limitSource" doc:"GOMEMLIMIT, cgroup, ulimit -d or machine."`
	BudgetBytes       int64         `json:"budgetBytes" doc:"This member's own state budget, 0 when it is off."`
	StateBytes        int64         `json:"stateBytes" doc:"Estimated memory of the state."`
	FullestQuota      string        `json:"fullestQuota,omitempty" doc:"The namespace that is closest to a limit of its quota."`
	FullestQuotaRatio float64       `json:"fullestQuotaRatio,omitempty" doc:"The used share of that limit."`
	Pools             []MemoryPool  `json:"pools,omitempty" doc:"The memory that clients may use on this member, beside the state."`
	Configs           *ConfigMemory `json:"configs,omitempty" doc:"Absent without configurations."`
}

// MemoryPool is the memory of one member for requests in flight, or for subscriptions.
type MemoryPool struct {
	Name              string   `json:"name" enum:"request,subscription"`
	LimitBytes        int64    `json:"limitBytes"`
	UsedBytes         int64    `json:"usedBytes"`
	Refused           int64    `json:"refused" doc:"Refusals since the member started."`
	LastRefusedAgo    Duration `json:"lastRefusedAgo,omitempty"`
	LastRefusedClient Origin   `json:"lastRefusedClient,omitzero"`
}
