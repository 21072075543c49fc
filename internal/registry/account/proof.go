package account

import "github.com/rollcall-io/rollcall/internal/registry"

// Signature is what a Nacos client with an access key sends as `ak`, `data` and `signature`.
type Signature struct {
	AccessKey string
	// Data is the signed text: milliseconds since 1970, then optionally `@@` and a service.
	Data string
	// MAC is the HMAC-SHA1 of Data under the secret key, in base64.
	MAC string
}

// Proof is what a caller shows over gRPC. A token wins over a password, and that over a signature.
type Proof struct {
	Token     string
	Signature Signature
	// Address is the caller's IP address.
	Address string
	// Password is zero unless the caller showed a user and a password, and no token.
	Password Verdict
}

// Verdict is the result of checking a password. That may have to wait, so it is done before a Proof is judged.
// At most one field is set.
type Verdict struct {
	Caller  Caller
	Refusal error
}

// Grant is the credential and permission by which a call was allowed. A connection keeps its grants
// to notice a revocation. Values are comparable.
type Grant interface {
	// Holds reports whether both still exist. It does not block and is safe for concurrent use.
	Holds() bool
}

// Caller is somebody whose Proof was accepted. Its methods do not block and are safe for concurrent use.
type Caller interface {
	// Name is the user's, or `token:NAME`.
	Name() string
	// Config asks to read or write one configuration, as the accounts are now.
	Config(namespace, group, dataID string, write bool) (Grant, error)
	// SomeConfig asks to read any one of the configurations that match, where `*` stands for any text.
	SomeConfig(namespace, group, dataID string) (Grant, error)
	// AI asks for the MCP server and the agent of a name.
	AI(namespace, name string, write bool) (Grant, error)
	// SomeAI asks for any one such name in a namespace, or for "*" in any.
	SomeAI(namespace string, write bool) error
	// Referenced asks for a service that an MCP server refers to.
	Referenced(key registry.ServiceKey, write bool) (Grant, error)
}

// ConfigSignature is the signature of a request about configurations, zero if it has none. header
// looks a header up in any case, as http.Header.Get does. tenant and group are spelled as in the
// request, and empty if it has none. Data is `tenant+group+milliseconds`. Such a request must not
// fall back on naming's signature, whose Data the caller chooses.
func ConfigSignature(header func(name string) string, tenant, group string) Signature {
	key := header("Spas-AccessKey")
	if key == "" {
		return Signature{}
	}
	return Signature{AccessKey: key, Data: tenant + "+" + group + "+" + header("Timestamp"), MAC: header("Spas-Signature")}
}
