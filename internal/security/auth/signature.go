package auth

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"slices"
	"strings"
)

// errNoConfigAccess is the ErrDenied of an API token that was not made for configurations.
var errNoConfigAccess error = explained{ErrDenied,
	"authorization failed! this API token or access key has no access to configurations: create one with --configs"}

// explained is a refusal with a longer text.
type explained struct {
	error
	text string
}

func (e explained) Error() string { return e.text }
func (e explained) Unwrap() error { return e.error }

// signedData is what the Data of a signature says.
type signedData struct {
	stamp string
	scope scope
	// texts are what the client may have signed.
	texts []string
}

// readSigned reads the Data of naming's signatures, and that of account.ConfigSignature.
func readSigned(data string) signedData {
	stamp, name, named := strings.Cut(data, "@@")
	parts := strings.Split(data, "+")
	if named || len(parts) != 3 {
		return signedData{stamp, scopeOf(name), []string{data}}
	}
	tenant, group, stamp := parts[0], parts[1], parts[2]
	s := signedData{stamp: stamp, scope: scope{signed: true, kind: KindConfig, namespace: tenant, group: group}}
	switch {
	case group == "": // a listen or a search, for which SDKs disagree
		s.texts = []string{stamp, tenant + "+" + stamp, data}
	case tenant == "":
		// A listen in namespace X signs the same text as a request for group X of the default namespace.
		// So a captured one also allows writes there, within the key's rights.
		s.texts = []string{group + "+" + stamp}
	default:
		s.texts = []string{data}
	}
	return s
}

func (s signedData) matches(key []byte, mac string) bool {
	return slices.ContainsFunc(s.texts, func(text string) bool { return hmac.Equal([]byte(mac), []byte(macOf(key, text))) })
}

// scopeProvenBy is the scope of a signature that matches. Most SDKs sign only the time of a listen.
func (s signedData) scopeProvenBy(key []byte, mac string) scope {
	proven := s.scope
	if proven.kind == KindConfig && proven.group == "" {
		proven.timeOnly = hmac.Equal([]byte(mac), []byte(macOf(key, s.stamp)))
	}
	return proven
}

// macOf signs a text. The protocol prescribes HMAC-SHA1.
func macOf(key []byte, text string) string {
	mac := hmac.New(sha1.New, key)
	mac.Write([]byte(text))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// coversConfig keeps a captured signature from being used for another namespace or group. One without
// a group only reads. No SDK signs the dataId.
func (s scope) coversConfig(r Resource, action Action) bool {
	there := plainNamespace(s.namespace) == plainNamespace(r.Namespace)
	if s.group == "" {
		return action == Read && (there || s.timeOnly)
	}
	return there && s.group == r.Group
}
