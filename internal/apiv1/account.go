package apiv1

import "time"

// Credentials are the body of a login.
type Credentials struct {
	User     string `json:"user"`
	Password string `json:"password"`
}

// Token is the answer to a login. Send it as `Authorization: Bearer TOKEN` to any node.
type Token struct {
	Token     string    `json:"token" doc:"Empty when accounts are off."`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
	Identity
}

// Identity tells callers who they are and what they may do.
type Identity struct {
	Auth        bool         `json:"auth" doc:"False when accounts are off: everybody may do everything."`
	User        string       `json:"user,omitempty"`
	Admin       bool         `json:"admin"`
	Roles       []string     `json:"roles"`
	Permissions []Permission `json:"permissions"`
}

// Password is the body with which an administrator sets a user's password.
type Password struct {
	Password string `json:"password"`
}

// PasswordChange is the body with which users change their own password.
type PasswordChange struct {
	OldPassword string `json:"oldPassword"`
	Password    string `json:"password"`
}

// User is an account.
type User struct {
	Name  string   `json:"name"`
	Admin bool     `json:"admin"`
	Roles []string `json:"roles"`
}

// Role is a set of permissions. It exists while a user has it.
type Role struct {
	Name        string       `json:"name"`
	Users       []string     `json:"users"`
	Permissions []Permission `json:"permissions"`
}

// Permission lets a role act on services.
type Permission struct {
	Role     string `json:"role"`
	Resource string `json:"resource" doc:"namespace:group:naming/service, where * matches any text."`
	Action   string `json:"action" enum:"r,w,rw"`
}
