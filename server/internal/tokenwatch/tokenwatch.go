// Package tokenwatch reports on the API tokens that clients use on this node, as a metric and for `rollcall doctor`, so that
// none expires unnoticed. It keeps only memory, since clients show their tokens again after a restart. It starts no goroutines.
package tokenwatch

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const (
	day = 24 * time.Hour
	// inUseFor covers a weekly job.
	inUseFor = 8 * day
	// longLived is twice the notice of the alert. Whoever makes a shorter token expects its end.
	longLived = 28 * day
	// notice is how long before its end a token is due, as a certificate is. It is at most half of the token's life.
	notice = 30 * day
	// maxListed bounds a node's diagnostics.
	maxListed = 1000
)

var expiry = prometheus.NewDesc("rollcall_api_token_expiry_timestamp_seconds",
	"Earliest end of the API tokens for 28 days or more that clients or links have used on this node in the last 8 days; 0 without any.", nil, nil)

// Watch is a prometheus.Collector. It is safe for concurrent use.
type Watch struct {
	accounts func() *account.Accounts
	// used has the second of each token's last use as an *atomic.Int64, by verifier: a new token may get the name of a revoked one.
	used sync.Map
	// added counts the entries that used has ever got.
	added atomic.Int64
}

// New follows the tokens of the present accounts.
func New(accounts func() *account.Accounts) *Watch { return &Watch{accounts: accounts} }

// Used notes that a client has proven a token. It runs for each request, so it rarely writes.
func (w *Watch) Used(t *account.APIToken, now time.Time) {
	entry, known := w.used.Load(t.Verifier)
	if !known {
		entry = w.add(t.Verifier)
	}
	last := entry.(*atomic.Int64)
	if last.Load() != now.Unix() {
		last.Store(now.Unix())
	}
}

func (w *Watch) add(verifier string) any {
	added := w.added.Add(1)
	if added%account.MaxTokens == 0 {
		w.forgetRevoked()
	}
	entry, _ := w.used.LoadOrStore(verifier, new(atomic.Int64))
	return entry
}

func (w *Watch) forgetRevoked() {
	present := map[any]bool{}
	for _, t := range w.accounts().Tokens {
		present[t.Verifier] = true
	}
	for verifier := range w.used.Range {
		if !present[verifier] {
			w.used.Delete(verifier)
		}
	}
}

// inUse includes tokens that have expired, until they are revoked or their clients give up.
func (w *Watch) inUse() (tokens []*account.APIToken) {
	since := time.Now().Add(-inUseFor).Unix()
	for _, t := range w.accounts().Tokens {
		entry, known := w.used.Load(t.Verifier)
		if known && entry.(*atomic.Int64).Load() >= since {
			tokens = append(tokens, t)
		}
	}
	slices.SortStableFunc(tokens, func(a, b *account.APIToken) int { return cmp.Compare(a.Expires, b.Expires) })
	return tokens
}

func lifetime(t *account.APIToken) time.Duration {
	return time.Duration(t.Expires-t.Created) * time.Millisecond
}

// Tokens lists those in use. The ones that are due come first, and then those that end soonest.
func (w *Watch) Tokens() []apiv1.TokenUse {
	var due, others []apiv1.TokenUse
	for _, t := range w.inUse() {
		use := apiv1.TokenUse{Name: t.Name, ExpiresAt: apiv1.Time(t.Expires)}
		use.Due = lifetime(t) >= longLived && time.Until(use.ExpiresAt) < min(notice, lifetime(t)/2)
		if use.Due {
			due = append(due, use)
		} else {
			others = append(others, use)
		}
	}
	all := slices.Concat(due, others)
	return all[:min(len(all), maxListed)]
}

// Describe implements prometheus.Collector.
func (w *Watch) Describe(out chan<- *prometheus.Desc) { out <- expiry }

// Collect implements prometheus.Collector. It names no token, since every account may read metrics.
func (w *Watch) Collect(out chan<- prometheus.Metric) {
	var end int64
	for _, t := range w.inUse() {
		if lifetime(t) >= longLived {
			end = time.UnixMilli(t.Expires).Unix()
			break
		}
	}
	out <- prometheus.MustNewConstMetric(expiry, prometheus.GaugeValue, float64(end))
}
