package admission

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// returnFactor is how many times its quota a namespace may hold when clients come back whose places
// others have taken.
const returnFactor = 2

var errQuota = registry.ErrTooManyInstances.Caused(registry.CauseQuotaExceeded)

// judgeQuota refuses a demand that raises what a namespace holds above a limit.
func judgeQuota(l *usage.Ledger, limit registry.Amount, d *usage.Demand, inFlight registry.Amount) *refusal {
	namespace := d.Service.Namespace
	held, peak := l.Namespace(namespace).Plus(inFlight), l.Departures.PeakOf(namespace)
	for _, q := range [...]struct {
		name, unit              string
		limit, held, adds, peak int64
	}{
		{limitInstances, "instances", limit.Instances, held.Instances, d.Adds.Instances, peak.Instances},
		{limitServices, "services", limit.Services, held.Services, d.Adds.Services, peak.Services},
		{limitBytes, "bytes", limit.Bytes, held.Bytes, d.Adds.Bytes, peak.Bytes},
	} {
		most := q.limit
		if d.Returns {
			most = max(returnFactor*q.limit, q.peak)
		}
		if q.limit != 0 && q.adds > 0 && q.held+q.adds > most {
			return &refusal{q.name, fmt.Sprintf("quota exceeded: namespace %q has a quota of %d %s, holds %d, and this request adds %d",
				namespace, q.limit, q.unit, q.held, q.adds), errQuota}
		}
	}
	return nil
}
