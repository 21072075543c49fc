package apiv1

import "time"

// SigningKey describes the key that signs login tokens, and what replacing it would do. It shows no key.
type SigningKey struct {
	Fingerprint string        `json:"fingerprint" doc:"Empty while accounts are not set up."`
	Exposed     bool          `json:"exposed" doc:"A node has served without authentication while this key existed, so anybody could read it from a backup."`
	Accepted    []ReplacedKey `json:"accepted,omitempty" doc:"The replaced keys whose login tokens are still accepted."`
	AccessKeys  []APIToken    `json:"accessKeys,omitempty" doc:"The access keys that have not expired. Each keeps its secret at a rotation."`

	TokenTTL    Duration `json:"tokenTtl" doc:"The longest --auth-token-ttl among the members that responded."`
	Grace       Duration `json:"grace" doc:"How long a rotation would still accept this key."`
	Open        []string `json:"open,omitempty" doc:"Members that run 1.4.0 without --auth, and so give anybody a backup."`
	Unreachable []string `json:"unreachable,omitempty" doc:"Members that did not respond."`
	Refusal     string   `json:"refusal,omitempty" doc:"Why the key cannot be replaced now."`
}

// ReplacedKey is a signing key in its grace.
type ReplacedKey struct {
	Fingerprint string    `json:"fingerprint"`
	Until       time.Time `json:"until"`
	Exposed     bool      `json:"exposed"`
}

// KeyRotation asks for a new signing key.
type KeyRotation struct {
	Replaces string `json:"replaces" minLength:"16" maxLength:"16" example:"0123456789abcdef" doc:"The fingerprint of the present key. Any other is refused with 412."`
	Now      bool   `json:"now,omitempty" doc:"End all earlier keys at once, with their login tokens, watches and gRPC connections."`
}

// RotatedKey describes the new signing key. Its unreachable members have not confirmed the rotation.
type RotatedKey struct {
	Result
	Key SigningKey `json:"key"`
}
