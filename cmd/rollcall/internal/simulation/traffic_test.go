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

	withClusters        traffic = "clusters, and consumers of only one"
	withSeveralServices traffic = "providers with several services and concurrent calls"
	withBatches         traffic = "batch registrations"
	withOldAddresses    traffic = "restarts on an old address"
	withPersistent      traffic = "persistent instances"
	withWatches         traffic = "watches"
	withOwnClient       traffic = "rollcall's Go client"

	// withFallback is in the even seeds.
	withFallback traffic = "fallbacks"
)

var traffics = []traffic{withNamespaces, withAccounts, withDeletions, withGray, withLateListeners, withOwnListener, withRewrites,
	withClusters, withSeveralServices, withBatches, withOldAddresses, withPersistent, withWatches, withOwnClient}

// otherNamespace is used beside the default one.
const otherNamespace = "staging"

func (s setup) has(t traffic) bool { return slices.Contains(s.traffic, t) }
