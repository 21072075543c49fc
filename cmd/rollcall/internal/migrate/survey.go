package migrate

import (
	"context"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
)

// survey is the plan for namespaces, services, clusters and persistent instances. An import carries it
// out and a comparison reports it, so the two cannot disagree about what is copied.
type survey struct {
	inventory
	items []item
	// record has SECRETS/KEPT for each item that came from Nacos: the fingerprint of the secrets that
	// rollcall got, and the digest of the values in Nacos that --keep has left behind.
	record *configsync.Record
}

// item is a pair, with what the record says about it.
type item struct {
	manifest.Pair
	recorded, kept bool
	// deleted says that a bridge must not bring the item back.
	deleted bool
	// tracked says that the record would have the item if an import had copied it.
	tracked     bool
	fingerprint string
}

// partialEntry marks a record that began with --namespace. It tracks only the namespaces that have a namespaceEntry.
const partialEntry = "partial"

func namespaceEntry(id string) string { return plan.ShortHash("tracked " + id) }

func (it item) id() string { return plan.ShortHash(it.Kind + " " + it.Name) }

func (it item) digest() string { return plan.ShortHash(it.Values + it.fingerprint + it.Error) }

// fingerprint tells that the secrets of a health check have changed. It is stored, and so is slow
// to compute and too short to identify a password.
func fingerprint(p manifest.Pair) (string, error) {
	if p.Secrets == "" {
		return "", nil
	}
	const iterations, bytes = 10_000, 3
	sum, err := pbkdf2.Key(sha256.New, p.Secrets, []byte(p.Name), iterations, bytes)
	return hex.EncodeToString(sum), err
}

// survey compares an inventory with the cluster.
func (m *migration) survey(ctx context.Context, from inventory) (*survey, error) {
	pairs, err := manifest.Merge(ctx, m.API, from.Inventory)
	if err != nil {
		return nil, err
	}
	for _, svc := range from.Services {
		if svc.Selector != "" {
			m.Note("%s/%s@@%s has the label selector %q. rollcall stores it but does not apply it, so every consumer gets all instances.",
				svc.Namespace, svc.Group, svc.Service, svc.Selector)
		}
	}
	s := &survey{inventory: from}
	if s.record, err = m.readRecord(ctx, "services"); err != nil {
		return nil, err
	}
	for _, p := range pairs {
		it := item{Pair: p, tracked: s.tracks(p.Request().Query.Get("namespace"))}
		if it.fingerprint, err = fingerprint(p); err != nil {
			return nil, err
		}
		secrets, kept, recorded := strings.Cut(s.record.Entries[it.id()], "/")
		if it.recorded, it.kept = recorded, kept == it.digest(); recorded && secrets != it.fingerprint {
			it.ReplaceSecrets()
		}
		s.items = append(s.items, it)
	}
	return s, nil
}

// agree records that rollcall has an item as Nacos does.
func (s *survey) agree(it item) {
	if s.record.Entries[it.id()] = it.fingerprint + "/"; it.Removes() {
		delete(s.record.Entries, it.id())
	}
}

// remember records an item that both sides have, and that is not written.
func (s *survey) remember(it item) {
	if it.Action == "" {
		s.agree(it)
	} else if it.Overwrites() && !it.recorded && !it.Defaults {
		s.record.Entries[it.id()] = "/"
	}
}

// own reports whether an item is known never to have been in Nacos.
func (it item) own() bool { return it.Removes() && !it.recorded && it.tracked }

func (s *survey) tracks(namespace string) bool {
	return s.record.AnySourceHas() && (s.record.Entries[partialEntry] == "" || s.record.Entries[namespaceEntry(namespace)] != "")
}

// extendRecord makes the record track the namespaces of this survey.
func (s *survey) extendRecord() {
	if len(s.Scope) == 0 {
		delete(s.record.Entries, partialEntry)
	}
	for _, id := range s.Scope {
		if !s.tracks(id) {
			s.record.Entries[partialEntry], s.record.Entries[namespaceEntry(id)] = "yes", "yes"
		}
	}
}

// keep records that rollcall's side of an item stands until Nacos' changes again.
func (s *survey) keep(it item) {
	secrets, _, _ := strings.Cut(s.record.Entries[it.id()], "/")
	s.record.Entries[it.id()] = secrets + "/" + it.digest()
}

// presumeCopied starts a record after imports that kept none. What only rollcall has may be their work.
func (s *survey) presumeCopied() {
	for _, it := range s.items {
		if it.Removes() && !it.tracked {
			s.record.Entries[it.id()] = "/"
		}
	}
}

// overlaps reports whether both sides have some item, as they do after an import.
func (s *survey) overlaps() bool {
	return slices.ContainsFunc(s.items, func(it item) bool { return !it.Creates() && !it.Removes() })
}

func (s *survey) findings() (all findings) {
	for _, it := range s.items {
		if f, differs := s.judge(it); differs {
			all = append(all, f)
		}
		if healthy := it.OtherHealth; healthy != nil && *healthy {
			all = append(all, notice(it.Kind, it.Name, "unhealthy in Nacos and healthy in rollcall"))
		} else if healthy != nil {
			all = append(all, notice(it.Kind, it.Name, "healthy in Nacos and unhealthy in rollcall: check that rollcall can reach it"))
		}
	}
	return all
}

// judge does not ask which side has changed a value. Operators change these items on both sides by
// hand, so a value in Nacos that equals the imported one may still be the newer.
func (s *survey) judge(it item) (f finding, differs bool) {
	var detail, remedy string
	switch {
	case it.Error != "":
		detail, remedy = "cannot be copied: "+it.Error, remedyFix
	case it.Creates() && (it.Kind == "service" || it.Kind == "cluster"): // it may be there with the defaults
		detail, remedy = "its settings are not in rollcall", remedyImport
	case it.Creates():
		detail, remedy = "not in rollcall", remedyImport
	case it.own():
		detail = "only in rollcall"
	case it.Removes() && it.Kind != "instance": // Nacos drops empty services and clusters by itself
		detail = "not listed in Nacos"
	case it.Removes():
		detail, remedy = "not in Nacos, but still registered in rollcall", remedySettle
	case it.Override != nil && it.Override.Difference == "":
	case it.Override != nil:
		if detail = it.Override.Difference + ", which has an override"; it.Overwrites() {
			remedy = remedySettle
		}
	case it.Overwrites():
		detail, remedy = it.Difference(), remedySettle
	}
	switch {
	case remedy == "":
		return notice(it.Kind, it.Name, detail), detail != ""
	case it.kept:
		return notice(it.Kind, it.Name, detail+" (settled with --keep)"), true
	}
	return blocker(it.Kind, it.Name, detail, remedy), true
}
