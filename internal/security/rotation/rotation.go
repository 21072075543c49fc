// Package rotation has the rules of Apply for replacing the key that signs login tokens. It is pure.
package rotation

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

const (
	// MaxAccepted bounds the replaced keys that are accepted at one time, since an unknown token is tried with each.
	MaxAccepted = 8
	// maxReplaced bounds the fingerprints. It lasts for eleven years of daily rotations; then the oldest is forgotten.
	maxReplaced = 4096
	// maxGraceMs is 100 years.
	maxGraceMs = 100 * 365 * 24 * 3600 * 1000
)

// ErrOtherKey refuses a Change that was planned for another key than the present one.
var ErrOtherKey = registry.ErrGuardFailed.Because("the signing key has been replaced in the meantime")

// Change is the command that replaces the signing key, or marks it as exposed.
type Change struct {
	// Of is the key that the proposer has seen, so that two commands of one plan replace one key.
	Of keyring.Print
	// Next is the new key. Without one, the present key is marked as exposed.
	Next string
	// GraceMs is how long the replaced key is still accepted. 0 ends it and all earlier ones.
	GraceMs int64
	// At is the proposer's time in milliseconds since 1970, from which the grace runs. Nodes compare its end with their clocks.
	// The time of the entry would not do: it never goes back, so it stays ahead after a leader's clock was wrong.
	At int64
}

// CommandKind is command.KindSigningKey.
func (Change) CommandKind() command.Kind { return command.KindSigningKey }

// Apply returns the accounts after c, or a itself if nothing changes.
func (c Change) Apply(a *account.Accounts) (*account.Accounts, error) {
	switch {
	case a.Key == "":
		return a, registry.ErrInvalid.Because("accounts are not set up, so there is no signing key")
	case c.Next == a.Key: // a repeat
		return a, nil
	case c.Of != keyring.PrintOf(a.Key):
		return a, ErrOtherKey
	case c.Next != "":
		return c.replace(a)
	case a.Keys.Exposed:
		return a, nil
	}
	next := *a
	next.Keys.Exposed = true
	return &next, nil
}

func (c Change) replace(a *account.Accounts) (*account.Accounts, error) {
	if err := account.ValidateAuthKey(c.Next); err != nil {
		return a, err
	}
	if _, found := a.Keys.Find(keyring.PrintOf(c.Next)); found {
		return a, registry.Invalid("key", "", "has been replaced before")
	}
	grace := min(c.GraceMs, maxGraceMs)
	last := keyring.Replaced{Print: c.Of, Key: a.Key, Until: c.At + grace, Exposed: a.Keys.Exposed}
	replaced := append(slices.Clone(a.Keys.Replaced), last)
	accepted := 0
	for i, old := range replaced {
		if grace > 0 && old.Accepted(c.At) {
			accepted++
		} else {
			replaced[i] = keyring.Replaced{Print: old.Print, Ended: old.Ended || grace <= 0}
		}
	}
	if accepted > MaxAccepted {
		return a, registry.ErrInvalid.Because(fmt.Sprintf(
			"%d replaced keys are still accepted, which is the limit: wait until one has ended, or end them all with --now", MaxAccepted))
	}
	next := *a
	next.Key = strings.Clone(c.Next)
	next.Keys = keyring.Ring{Replaced: newest(replaced), Secrets: secretsOf(a)}
	return &next, nil
}

func newest(replaced []keyring.Replaced) []keyring.Replaced {
	return replaced[max(0, len(replaced)-maxReplaced):]
}

// secretsOf lists the secrets of all access keys, so that they outlast the key from which they derive.
func secretsOf(a *account.Accounts) (secrets []keyring.Secret) {
	for _, t := range a.Tokens {
		if t.Signs {
			secrets = append(secrets, keyring.Secret{Name: t.Name, Secret: a.Keys.SecretOf(a.Key, t.Name, t.Verifier)})
		}
	}
	return secrets
}

// Restored returns the accounts of a backup as a restore leaves them in a cluster that has the accounts live. The backup's key
// is adopted, so that running clients keep their tokens in a rebuilt cluster, unless the cluster has replaced that key.
// The cluster remembers the key that it gives up. An undo adopts that one again, unless a rotation has followed here, or the
// backup's cluster had replaced it.
func Restored(backup, live *account.Accounts) *account.Accounts {
	next := *backup
	other := backup.Keys.Replaced
	known, found := live.Keys.Find(keyring.PrintOf(backup.Key))
	switch {
	case found && !known.Displaced && live.Key != "":
		next.Key = live.Key
		next.Keys = keyring.Ring{Exposed: live.Keys.Exposed, Replaced: live.Keys.Replaced, Secrets: secretsOf(backup)}
	case backup.Key == live.Key:
		next.Keys.Exposed = backup.Keys.Exposed || live.Keys.Exposed
		next.Keys.Replaced = live.Keys.Replaced
	default:
		next.Keys.Exposed = backup.Keys.Exposed || known.Exposed
		next.Keys.Replaced = noLongerThan(&live.Keys, backup.Keys.Replaced)
		other = live.Keys.Replaced
		if live.Key != "" {
			displaced := keyring.Replaced{Print: keyring.PrintOf(live.Key), Exposed: live.Keys.Exposed, Ended: true, Displaced: true}
			other = append(slices.Clip(other), displaced)
		}
	}
	next.Keys.Replaced = newest(remember(next.Keys.Replaced, other, keyring.PrintOf(next.Key)))
	return &next
}

// remember adds what another ring knows, without accepting any of its keys. A key that either has replaced counts as replaced.
func remember(own, other []keyring.Replaced, present keyring.Print) []keyring.Replaced {
	own = slices.Clone(own)
	var added []keyring.Replaced
	for _, old := range other {
		i := slices.IndexFunc(own, func(mine keyring.Replaced) bool { return mine.Print == old.Print })
		switch {
		case i >= 0:
			own[i].Displaced = own[i].Displaced && old.Displaced
			own[i].Exposed = own[i].Exposed || old.Exposed
		case old.Print != present:
			old.Key = ""
			added = append(added, old)
		}
	}
	return append(added, own...)
}

// noLongerThan cuts the graces of a backup to what the cluster allows the same keys.
func noLongerThan(live *keyring.Ring, replaced []keyring.Replaced) []keyring.Replaced {
	replaced = slices.Clone(replaced)
	for i, old := range replaced {
		own, found := live.Find(old.Print)
		if found && (own.Ended || own.Until < old.Until) {
			replaced[i] = own
			replaced[i].Displaced = old.Displaced
		}
	}
	return replaced
}

// Validate checks the ring of a snapshot against the accounts that were read before it.
func Validate(r *keyring.Ring, a *account.Accounts) error {
	if r.IsZero() || !a.Keys.IsZero() || len(r.Replaced) > maxReplaced {
		return errors.New("the record of replaced keys is empty, too long or there twice")
	}
	for _, old := range r.Replaced {
		if old.Key != "" && (old.Ended || old.Displaced || old.Print != keyring.PrintOf(old.Key)) {
			return fmt.Errorf("replaced key %s has ended or has another fingerprint", old.Print)
		}
	}
	for i, s := range r.Secrets {
		t := a.Token(s.Name)
		if t == nil || !t.Signs || s.Secret == "" || i > 0 && r.Secrets[i-1].Compare(s) >= 0 {
			return fmt.Errorf("the secret of access key %q is empty or out of order, or that key is not there", s.Name)
		}
	}
	return nil
}
