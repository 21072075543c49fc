// Package signingkey is a node's part in replacing the key that signs login tokens: the routes that plan and carry out a
// rotation. Package rotation has the rules of Apply.
package signingkey

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// Topic asks a member for its settings, once it has applied an index.
const Topic = "signing key"

const (
	// margin lengthens the grace, for a follower that signs with the old key a moment longer and for clocks that differ.
	margin = time.Minute
	// askTimeout bounds the wait for the other members.
	askTimeout = 2 * time.Second
)

// State is the applied state of this node.
type State interface {
	Accounts() *account.Accounts
	WaitApplied(ctx context.Context, index uint64) error
}

// Cluster is this node among its members.
type Cluster interface {
	ID() string
	Now() time.Time
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// Settings are those of one member.
type Settings struct {
	// Auth says that no other machine gets a backup without a login. It is false only for a node of 1.4.0 without --auth.
	Auth     bool
	TokenTTL time.Duration
	// MaxLevel is for nodes of 1.4.0, which name the members that hold their cluster's feature level back.
	MaxLevel uint32
}

// Service has no state of its own. It is safe for concurrent use.
type Service struct {
	State   State
	Cluster Cluster
	Own     Settings
}

// Endpoints are the routes of /api/v1.
func (s Service) Endpoints() []rest.Endpoint {
	describe := func(c *rest.Call, _ *struct{}) (apiv1.SigningKey, error) { return s.describe(c, 0), nil }
	return rest.Tagged("accounts",
		rest.JSON(rest.Get("/signing-key", "getSigningKey", "Describe the key that signs logins, without showing it", request.AdminReads), describe),
		rest.JSON(rest.Post("/signing-key/rotate", "rotateSigningKey", "Replace the key that signs logins", request.AdminWrite), s.rotate))
}

func (s Service) rotate(c *rest.Call, in *struct{ Body apiv1.KeyRotation }) (out apiv1.RotatedKey, err error) {
	plan := s.describe(c, 0)
	if plan.Refusal != "" {
		return out, rest.Errorf(apiv1.CodeConflict, "%s", plan.Refusal)
	}
	of, valid := keyring.ParsePrint(in.Body.Replaces)
	if !valid {
		return out, &apiv1.Error{Code: apiv1.CodeInvalid, Field: "replaces", Message: "replaces must be the fingerprint of the present key: 16 hex digits"}
	}
	change := rotation.Change{Of: of, Next: auth.NewKey(), At: s.Cluster.Now().UnixMilli()}
	if !in.Body.Now {
		change.GraceMs = time.Duration(plan.Grace).Milliseconds()
	}
	out.Result, err = c.Commit(change)
	if err != nil {
		return out, err
	}
	out.Key = s.describe(c, out.Index)
	return out, nil
}

// describe counts a member as unreachable unless it has applied the index.
func (s Service) describe(ctx context.Context, index uint64) apiv1.SigningKey {
	members := gather.Others[Settings](ctx, s.Cluster.QueryPeers, Topic, index, askTimeout)
	members[s.Cluster.ID()] = s.Own
	key := keyOf(s.State.Accounts(), s.Cluster.Now())
	key.TokenTTL = apiv1.Duration(s.Own.TokenTTL)
	for _, m := range s.Cluster.Members() {
		settings, responded := members[m.ID]
		key.TokenTTL = max(key.TokenTTL, apiv1.Duration(settings.TokenTTL))
		if !responded {
			key.Unreachable = append(key.Unreachable, m.ID)
		} else if !settings.Auth {
			key.Open = append(key.Open, m.ID)
		}
	}
	slices.Sort(key.Open)
	slices.Sort(key.Unreachable)
	key.Grace = key.TokenTTL + apiv1.Duration(margin)
	if key.Fingerprint == "" {
		key.Refusal = "accounts are not set up, so there is no signing key to replace"
	}
	return key
}

func keyOf(a *account.Accounts, now time.Time) (key apiv1.SigningKey) {
	if a.Key == "" {
		return key
	}
	key.Fingerprint = keyring.PrintOf(a.Key).String()
	key.Exposed = a.Keys.Exposed
	for _, old := range a.Keys.Replaced {
		if old.Accepted(now.UnixMilli()) {
			key.Accepted = append(key.Accepted, apiv1.ReplacedKey{Fingerprint: old.Print.String(), Until: apiv1.Time(old.Until), Exposed: old.Exposed})
		}
	}
	for _, t := range a.Tokens {
		if t.Signs && now.UnixMilli() < t.Expires {
			shown := view.APIToken(t)
			_, shown.OldKey = a.Keys.Kept(t.Name)
			key.AccessKeys = append(key.AccessKeys, shown)
		}
	}
	return key
}

// Answer responds to Topic.
func (s Service) Answer(ctx context.Context, question []byte) ([]byte, error) {
	var index uint64
	if err := json.Unmarshal(question, &index); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if err := s.State.WaitApplied(ctx, index); err != nil {
		return nil, err
	}
	return json.Marshal(s.Own)
}
