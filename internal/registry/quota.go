package registry

import (
	"cmp"
	"slices"
	"strconv"
)

// Limits of quotas.
const (
	// MaxQuotas bounds the number of namespaces with a quota.
	MaxQuotas = 10_000
	// MaxQuotaLimit bounds each limit of a quota, so that it is exact in a JSON number.
	MaxQuotaLimit = 1 << 50
)

// Amount is what a namespace holds, may hold or is about to gain. Bytes is an estimate of memory.
type Amount struct {
	Instances, Services, Bytes int64
}

// Plus is the sum of two amounts.
func (a Amount) Plus(b Amount) Amount {
	return Amount{a.Instances + b.Instances, a.Services + b.Services, a.Bytes + b.Bytes}
}

// Quota limits the growth of a namespace, which need not exist. A limit of 0 is no limit.
type Quota struct {
	Namespace string
	Limit     Amount
	// ConfigBytes limits its configurations with their histories, which Limit does not count.
	ConfigBytes int64
}

// Limits reports whether the quota has any limit.
func (q Quota) Limits() bool { return q.Limit != Amount{} || q.ConfigBytes != 0 }

// Quotas are sorted by namespace and immutable.
type Quotas []Quota

// Find is the position at which the quota of a namespace is or belongs.
func (all Quotas) Find(namespace string) (i int, found bool) {
	return slices.BinarySearchFunc(all, namespace, func(q Quota, id string) int { return cmp.Compare(q.Namespace, id) })
}

// Get is the quota of a namespace, without any limit if it has none.
func (all Quotas) Get(namespace string) Quota {
	if i, found := all.Find(namespace); found {
		return all[i]
	}
	return Quota{Namespace: namespace}
}

// Of is the limit of a namespace, and whether it has one.
func (all Quotas) Of(namespace string) (limit Amount, found bool) {
	i, found := all.Find(namespace)
	if !found {
		return Amount{}, false
	}
	return all[i].Limit, true
}

// Validate checks a quota. The error is an ErrInvalid that names field and value.
func (q Quota) Validate() error {
	return cmp.Or(
		ValidateNamespaceRecord(Namespace{ID: q.Namespace}),
		validateLimit("instances", q.Limit.Instances),
		validateLimit("services", q.Limit.Services),
		validateLimit("bytes", q.Limit.Bytes),
		validateLimit("configBytes", q.ConfigBytes),
	)
}

func validateLimit(field string, limit int64) error {
	if limit < 0 || limit > MaxQuotaLimit {
		return Invalid(field, strconv.FormatInt(limit, 10), "must be from 0 (no limit) to "+strconv.FormatInt(MaxQuotaLimit, 10))
	}
	return nil
}
