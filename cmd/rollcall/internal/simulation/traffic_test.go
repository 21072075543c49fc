package simulation

import "slices"

// traffic is something that only some seeds have, which keeps a seed cheap.
type traffic string

const (
	withNamespaces traffic = "two namespaces with the same names"
	withAccounts   traffic = "accounts"

	withDeletions     traffic = "absent and deleted configurations"
	withGray          traffic = "gray releases"
	withLateListeners traffic = "listeners that come and go"
	withOwnListener   traffic = "rollcall's client as a listener"
	withRewrites      traffic = "writers that overwrite, swap and delete"
)

var traffics = []traffic{withNamespaces, withAccounts, withDeletions, withGray, withLateListeners, withOwnListener, withRewrites}

// otherNamespace is used beside the default one.
const otherNamespace = "staging"

func (s setup) has(t traffic) bool { return slices.Contains(s.traffic, t) }
