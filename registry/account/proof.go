package account

// Signature is what a Nacos client with an access key sends as `ak`, `data` and `signature`.
type Signature struct {
	AccessKey string
	// Data is the signed text: milliseconds since 1970, then optionally `@@` and a service.
	Data string
	// MAC is the HMAC-SHA1 of Data under the secret key, in base64.
	MAC string
}

// Proof is what a caller shows over a protocol without passwords. A token wins over a signature.
type Proof struct {
	Token     string
	Signature Signature
	// Address is the caller's IP address.
	Address string
}

// Grant is the credential and permission by which a call was allowed. A connection keeps its grants
// to notice a revocation. Values are comparable.
type Grant interface {
	// Holds reports whether both still exist. It does not block and is safe for concurrent use.
	Holds() bool
}
