package configsync

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// LedgerNamespace holds one configuration for each source (its group) and namespace (its dataId), with the
// digests that both sides last had in common.
const LedgerNamespace = "rollcall-import"

const ledgerHeader = "# rollcall import: hash of GROUP/DATAID, hash of what was copied\n"

// ledger is the record of one namespace. It is written in the same log entry as the changes that it records,
// so it is right after any interruption.
type ledger struct {
	key      apiv1.ConfigKey
	revision uint64
	stored   map[string]string
}

func entryOf(k apiv1.ConfigKey) string { return plan.ShortHash(k.Group + "/" + k.DataID) }

// asDataID replaces a name that rollcall does not take as a dataId.
func asDataID(name string) string {
	if config.NewKey("", recordGroup, name).Validate() != nil {
		return plan.ShortHash(name)
	}
	return name
}

// readLedger returns an empty ledger unless rollcall lists one.
func (r Rollcall) readLedger(ctx context.Context, key apiv1.ConfigKey, listed map[apiv1.ConfigKey]apiv1.ConfigSummary) (*ledger, error) {
	l := &ledger{key: key, stored: map[string]string{}}
	formal := listed[l.key].Formal
	if formal == nil {
		return l, nil
	}
	read, err := r.version(ctx, l.key, formal.Revision)
	if err != nil {
		return nil, err
	}
	l.revision = formal.Revision
	for line := range strings.Lines(strings.TrimPrefix(read.Content, ledgerHeader)) {
		fields := strings.Fields(line)
		if len(fields) != 2 {
			return nil, fmt.Errorf("%s is not a record of an import: roll it back or delete it", l.key)
		}
		l.stored[fields[0]] = fields[1]
	}
	return l, nil
}

// change is the conditional write that makes entries the ledger.
func (l *ledger) change(entries map[string]string) apiv1.ConfigChange {
	var text strings.Builder
	text.WriteString(ledgerHeader)
	for _, entry := range slices.Sorted(maps.Keys(entries)) {
		fmt.Fprintln(&text, entry, entries[entry])
	}
	change := changeOf(apiv1.ConfigPublish, l.key, l.revision)
	change.Content, change.Type = text.String(), new("text")
	return change
}

// encryptedEntry stands in for the digest of a key whose contents cannot be compared. It holds the versions that
// both sides had when the key was first seen after a publish to rollcall.
func encryptedEntry(ciphertext string, revision uint64) string {
	return fmt.Sprintf("%s@%d", ciphertext, revision)
}

func isEncryptedEntry(entry string) bool { return strings.Contains(entry, "@") }

// changedOnlyInNacos reports whether two such entries have the same revision and different ciphertexts.
func changedOnlyInNacos(recorded, present string) bool {
	_, before, _ := strings.Cut(recorded, "@")
	_, now, _ := strings.Cut(present, "@")
	return before == now && recorded != present
}

// record sets or, for an absent configuration, drops an entry.
func record(entries map[string]string, k apiv1.ConfigKey, digest string) {
	if entries[entryOf(k)] = digest; digest == "" {
		delete(entries, entryOf(k))
	}
}
