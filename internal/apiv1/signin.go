package apiv1

// The places where people sign in, other than here.
const (
	SourceLDAP = "ldap"
	SourceOIDC = "oidc"
)

// SignIn says how people can sign in at this node.
type SignIn struct {
	LDAP              bool   `json:"ldap" doc:"The ordinary login also takes the directory's names and passwords."`
	OIDC              bool   `json:"oidc"`
	OIDCName          string `json:"oidcName,omitempty" doc:"What the console calls the provider."`
	MinPasswordLength int    `json:"minPasswordLength" doc:"In characters, for new local passwords."`
}

// OIDCStart is the body that begins a sign-in through OpenID Connect.
type OIDCStart struct {
	Port int `json:"port,omitempty" minimum:"1024" maximum:"65535" doc:"The browser returns to this port of 127.0.0.1 instead of the console."`
}

// OIDCFlow is a sign-in that has begun. It can be finished at any node, for ten minutes.
type OIDCFlow struct {
	URL  string `json:"url" doc:"Send the browser here."`
	Flow string `json:"flow" doc:"A secret that finishes this sign-in. Never put it into a URL."`
}

// OIDCFinish is the body that exchanges what the browser brought back for a token.
type OIDCFinish struct {
	Flow  string `json:"flow" maxLength:"128"`
	Code  string `json:"code" maxLength:"8192"`
	State string `json:"state" maxLength:"256"`
}
