package view

import (
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Quota converts the limits of a quota.
func Quota(q registry.Quota) apiv1.Quota {
	return apiv1.Quota{Instances: q.Limit.Instances, Services: q.Limit.Services, Bytes: q.Limit.Bytes, ConfigBytes: q.ConfigBytes}
}
