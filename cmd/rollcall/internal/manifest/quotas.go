package manifest

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const kindQuota = "quota"

// quota is an entry of a manifest. One without any limit says that the namespace has no quota.
type quota struct {
	Namespace   string `json:"namespace,omitempty"`
	Instances   int64  `json:"instances,omitempty"`
	Services    int64  `json:"services,omitempty"`
	Bytes       string `json:"bytes,omitempty"`
	ConfigBytes string `json:"configBytes,omitempty"`

	limits apiv1.Quota
}

func quotaOf(namespace string, limits apiv1.Quota) quota {
	return quota{namespace, limits.Instances, limits.Services, exactSize(limits.Bytes), exactSize(limits.ConfigBytes), limits}
}

// exactSize uses the largest unit that loses nothing. It is empty for 0.
func exactSize(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	units := []string{"B", "KiB", "MiB", "GiB", "TiB"}
	for ; bytes%1024 == 0 && len(units) > 1; units = units[1:] {
		bytes /= 1024
	}
	return strconv.FormatInt(bytes, 10) + units[0]
}

// parseSize refuses a comma, since 1,500MiB has two readings, and a fraction that would become no limit.
func parseSize(field, text string) (int64, error) {
	whole, err := input.Integer(cmp.Or(text, "0"))
	if err == nil {
		return strconv.ParseInt(whole, 10, 64)
	}
	n, err := humanize.ParseBytes(input.Word(text))
	if err != nil || n > math.MaxInt64 || strings.Contains(text, ",") || n == 0 && strings.ContainsAny(text, "123456789") {
		return 0, registry.Invalid(field, text, "must be a size such as 64MiB")
	}
	return int64(n), nil
}

// normalize has no default namespace but the scope: a forgotten one must not limit public.
func (q *quota) normalize(scope string) error {
	if q.Namespace = cmp.Or(q.Namespace, scope); q.Namespace == "" {
		return errors.New("namespace is missing")
	}
	bytes, err := parseSize("bytes", q.Bytes)
	configBytes, configErr := parseSize("configBytes", q.ConfigBytes)
	*q = quotaOf(q.Namespace, apiv1.Quota{Instances: q.Instances, Services: q.Services, Bytes: bytes, ConfigBytes: configBytes})
	limits := registry.Quota{Namespace: q.Namespace, Limit: registry.Amount{Instances: q.Instances, Services: q.Services, Bytes: bytes}, ConfigBytes: configBytes}
	return cmp.Or(err, configErr, limits.Validate(), inScope(q.Namespace, scope))
}

func (q quota) resource() resource {
	r := newResource(kindQuota, q.Namespace, api.Query("namespace", q.Namespace), q.limits)
	// As texts, large numbers are shown without an exponent.
	spec := map[string]string{}
	for name, limit := range map[string]string{
		"instances": strconv.FormatInt(q.Instances, 10), "services": strconv.FormatInt(q.Services, 10), "bytes": cmp.Or(q.Bytes, "0"),
		"configBytes": cmp.Or(q.ConfigBytes, "0"),
	} {
		if limit != "0" {
			spec[name] = limit
		}
	}
	r.spec = spec
	return r
}

// readQuotas adds the quotas that the caller may read.
func (l *live) readQuotas(ctx context.Context, c *api.Client, scope string) error {
	all, err := api.List[apiv1.NamespaceQuota](ctx, c, api.Path("quotas"), nil)
	l.Quotas = []quota{}
	for _, n := range all {
		if n.Quota != (apiv1.Quota{}) && inScope(n.Namespace, scope) == nil {
			l.Quotas = append(l.Quotas, quotaOf(n.Namespace, n.Quota))
		}
	}
	return err
}

// exportQuotas adds the quotas that the caller may read. It claims that there are none only for a caller who would see them all.
func (l *live) exportQuotas(ctx context.Context, c *api.Client, scope string) error {
	if err := l.readQuotas(ctx, c, scope); err != nil || len(l.Quotas) > 0 {
		return err
	}
	caller, err := c.Whoami(ctx)
	if caller.Auth && !caller.Admin {
		l.Quotas = nil
	}
	return err
}

// withQuotas adds the changes of quotas to the others. Limits are loosened first and tightened last, so
// that neither the old nor the new ones refuse what the file lists. A quota that goes with its pruned
// namespace is set again.
func withQuotas(others []change, want, have []quota, prune bool) []change {
	present, listed, deleted := map[string]apiv1.Quota{}, map[string]bool{}, map[string]bool{}
	for _, q := range want {
		listed[q.Namespace] = true
	}
	for _, c := range others {
		if c.Action == remove && c.Kind == "namespace" {
			deleted[c.Name] = true
		}
	}
	first, last, targets := []change{}, []change(nil), slices.Clone(want)
	for _, q := range have {
		present[q.Namespace] = q.limits
		switch {
		case listed[q.Namespace]:
		case prune && want != nil:
			removal := q.resource().remove
			removal.IfTag = quotaTag(q.limits)
			first = append(first, change{remove, kindQuota, q.Namespace, nil, removal})
		default:
			targets = append(targets, q)
		}
	}
	for _, q := range targets {
		meanwhile := loosest(present[q.Namespace], q.limits)
		first = appendQuotaChange(first, q.Namespace, present[q.Namespace], meanwhile)
		if deleted[q.Namespace] {
			meanwhile = apiv1.Quota{}
		}
		last = appendQuotaChange(last, q.Namespace, meanwhile, q.limits)
	}
	return append(append(first, others...), last...)
}

func loosest(a, b apiv1.Quota) apiv1.Quota {
	looser := func(a, b int64) int64 {
		if a == 0 || b == 0 {
			return 0
		}
		return max(a, b)
	}
	return apiv1.Quota{Instances: looser(a.Instances, b.Instances), Services: looser(a.Services, b.Services), Bytes: looser(a.Bytes, b.Bytes),
		ConfigBytes: looser(a.ConfigBytes, b.ConfigBytes)}
}

func appendQuotaChange(changes []change, namespace string, from, to apiv1.Quota) []change {
	if from == to {
		return changes
	}
	action, before, after := update, quotaOf(namespace, from).resource(), quotaOf(namespace, to).resource()
	if from == (apiv1.Quota{}) {
		action = create
	}
	if from.ConfigBytes != 0 { // a PUT that does not name this limit keeps it
		after.put.Body = apiv1.QuotaPut{Instances: to.Instances, Services: to.Services, Bytes: to.Bytes, ConfigBytes: &to.ConfigBytes}
	}
	after.put.IfTag = quotaTag(from)
	return append(changes, change{action, kindQuota, namespace, compare(flatten(before.spec), flatten(after.spec)), after.put})
}

// quotaTag is computed here, because the second change of a quota rests on the first, and not on what was read.
func quotaTag(q apiv1.Quota) *uint64 {
	limits := registry.Amount{Instances: q.Instances, Services: q.Services, Bytes: q.Bytes}
	return new(tag.Quota(registry.Quota{Limit: limits, ConfigBytes: q.ConfigBytes}))
}
