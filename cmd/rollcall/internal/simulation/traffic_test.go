package simulation

import "slices"

// traffic is something that only some seeds have, which keeps a seed cheap.
type traffic string

const (
	withNamespaces traffic = "two namespaces with the same names"
	withAccounts   traffic = "accounts"
)

var traffics = []traffic{withNamespaces, withAccounts}

// otherNamespace is used beside the default one.
const otherNamespace = "staging"

func (s setup) has(t traffic) bool { return slices.Contains(s.traffic, t) }
