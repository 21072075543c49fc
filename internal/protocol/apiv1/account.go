package apiv1

import "time"

// Credentials are the body of a login.
type Credentials struct {
	User     string `json:"user"`
	Password string `json:"password"`
}

// Token is the answer to a login. Send it as `Authorization: Bearer TOKEN` to any node.
type Token struct {
	Token     string    `json:"token" doc:"Empty for wrong credentials where no login is needed."`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
	Identity
}

// Identity tells callers who they are and what they may do.
type Identity struct {
	Auth        bool         `json:"auth" doc:"False if this caller needs no login, except perhaps for administration: see admin."`
	AuthMode    string       `json:"authMode,omitempty" enum:"off,remote,on" doc:"Who needs a login at this node. on: everybody. remote: other machines. off: only administration from other machines."`
	User        string       `json:"user,omitempty"`
	Source      string       `json:"source,omitempty" enum:"ldap,oidc" doc:"Where the user signs in. Absent for a local account."`
	Admin       bool         `json:"admin" doc:"The caller may do administration."`
	Roles       []string     `json:"roles"`
	Permissions []Permission `json:"permissions"`
}

// ReasonHeader has the remedies in the refusal of a caller who needs a login only for being on another machine, or in a browser.
const ReasonHeader = "X-Rollcall-Reason"

// Password is the body with which an administrator sets a user's password.
type Password struct {
	Password string `json:"password"`
}

// PasswordChange is the body with which users change their own password.
type PasswordChange struct {
	OldPassword string `json:"oldPassword"`
	Password    string `json:"password"`
}

// PasswordResult is the response to a new password. After a dry run it says what would happen.
type PasswordResult struct {
	Result
	EndsLogins bool `json:"endsLogins,omitempty" doc:"The user had another password, whose logins end."`
}

// User is an account.
type User struct {
	Name       string   `json:"name"`
	Admin      bool     `json:"admin"`
	Roles      []string `json:"roles" doc:"The roles that are bound to the user."`
	NoPassword bool     `json:"noPassword,omitempty" doc:"The user has no password here. Without a source, they cannot log in until one is set."`
	Source     string   `json:"source,omitempty" enum:"ldap,oidc" doc:"Where the user signs in. Absent for a local account."`
	GroupRoles []string `json:"groupRoles,omitempty" doc:"The roles that the user's groups gave at the last login."`
	Issuer     string   `json:"issuer,omitempty" doc:"With the subject, the identity in OpenID Connect."`
	Subject    string   `json:"subject,omitempty"`
	Tag        uint64   `json:"tag,omitempty" doc:"For If-Match. It changes with the password."`
}

// UserFingerprint lets whoever has a password hash see whether it is a user's.
type UserFingerprint struct {
	User        string `json:"user"`
	Fingerprint string `json:"fingerprint" doc:"The first 16 hex digits of the SHA-256 of the bcrypt hash."`
}

// ImportedUser is an account whose password was hashed elsewhere.
type ImportedUser struct {
	User     string `json:"user"`
	Hash     string `json:"hash,omitempty" doc:"A bcrypt hash with a cost of at most 14. Without it, a new user has no password."`
	Replaces string `json:"replaces,omitempty" doc:"The fingerprint of an existing user's present hash. Without it, the user is created."`
}

// Role is a set of permissions. It exists while a user has it, or a group is mapped to it.
type Role struct {
	Name        string       `json:"name"`
	Users       []string     `json:"users" doc:"The users to whom the role is bound."`
	Groups      []string     `json:"groups,omitempty" doc:"The groups that this node's settings map to the role."`
	GroupUsers  []string     `json:"groupUsers,omitempty" doc:"The users who got the role through a group."`
	Permissions []Permission `json:"permissions"`
}

// Permission lets a role act on services.
type Permission struct {
	Role     string `json:"role"`
	Resource string `json:"resource" doc:"namespace:group:naming/service, where * matches any text."`
	Action   string `json:"action" enum:"r,w,rw,rd,rda" doc:"r reads and w writes. For configurations, d drafts a change and a approves the drafts of others."`
}

// The kinds of API tokens.
const (
	KindBearer    = "bearer"
	KindAccessKey = "access-key"
)

// APITokenSpec names an API token and limits its rights.
type APITokenSpec struct {
	Name         string   `json:"name" example:"prometheus"`
	Kind         string   `json:"kind,omitempty" enum:"bearer,access-key" doc:"Default bearer. An access key signs."`
	Namespaces   []string `json:"namespaces" doc:"Namespace ids, or * for all."`
	Action       string   `json:"action" enum:"r,w,rw,none" doc:"On services. none needs a configAction."`
	ConfigAction string   `json:"configAction,omitempty" enum:"r,w,rw" doc:"On configurations. Default no access."`
}

// NoAction is the Action of a token that is only for configurations.
const NoAction = "none"

// APITokenRequest is the body that creates an API token.
type APITokenRequest struct {
	APITokenSpec
	TTL Duration `json:"ttl" doc:"How long it is valid; at most 87600h."`
}

// APIToken is the credential of a machine.
type APIToken struct {
	APITokenSpec
	CreatedAt time.Time `json:"createdAt"`
	ExpiresAt time.Time `json:"expiresAt"`
	Expired   bool      `json:"expired,omitempty"`
	OldKey    bool      `json:"oldKey,omitempty" doc:"This access key derives from a signing key that has been replaced, so an old backup reveals its secret."`
	Tag       uint64    `json:"tag,omitempty" doc:"For If-Match."`
}

// TokenUse is an API token that is in use.
type TokenUse struct {
	Name      string    `json:"name"`
	ExpiresAt time.Time `json:"expiresAt"`
	Due       bool      `json:"due,omitempty" doc:"It was made for 28 days or more, and has less than 30 days and half of its life left."`
}

// NewAPIToken is the only answer that holds the secret of an API token.
type NewAPIToken struct {
	APIToken
	Secret string `json:"secret" doc:"The bearer token, or the secret key (SK) whose access key (AK) is the name."`
	Result
}
