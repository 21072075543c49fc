package auth

import (
	"strings"

	"github.com/rollcall-io/rollcall/registry/account"
)

// errNoConfigAccess is the ErrDenied of an API token that asks for a configuration.
var errNoConfigAccess error = explained{ErrDenied,
	"authorization failed! an API token or access key needs " + account.ConfigsOf + "NAMESPACE among its namespaces, and the action, to use configurations"}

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
		s.texts = []string{group + "+" + stamp}
	default:
		s.texts = []string{data}
	}
	return s
}

// coversConfig keeps a captured signature from being used for another group. One without a group
// only reads. No SDK signs the dataId.
func (s scope) coversConfig(r Resource, action Action) bool {
	if s.group == "" {
		return action == Read
	}
	return s.group == r.Group && plainNamespace(s.namespace) == plainNamespace(r.Namespace)
}
