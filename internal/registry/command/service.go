package command

import "github.com/rollcall-io/rollcall/internal/registry"

// ServiceCreate makes a service by hand, which then stays when empty. There already:
// ErrServiceExists. A service whose record only borrows does not count as there.
type ServiceCreate struct {
	Key  registry.ServiceKey
	Spec registry.ServiceSpec
	// Ephemeral becomes registry.Service.Ephemeral.
	Ephemeral bool
}

// ServiceUpdate replaces a service's settings and makes it one that stays when empty, or
// its clean-up would lose what an operator set. Not there: ErrServiceNotFound.
type ServiceUpdate struct {
	Key  registry.ServiceKey
	Spec registry.ServiceSpec
}

// ServiceMinimum sets registry.Service.MinInstances, and creates the service if it is missing. Clients see no change
// of an existing service, so its revision stays. Nil unsets the minimum; without a service that is ErrServiceNotFound.
type ServiceMinimum struct {
	Key          registry.ServiceKey
	MinInstances *int
}

// ServiceDelete removes a service without instances. Not there: ErrServiceNotFound;
// with instances: ErrServiceNotEmpty; with a minimum: ErrInvalid. A non-zero IfRevision is the clean-up of empty
// services: it acts only if the revision still is that, the service is empty, has no minimum and was
// not made by hand, else ErrGuardFailed. A namespace without a record is forgotten with
// its last service. From LevelOutages on, a deletion without IfRevision also dismisses the service's outage,
// and succeeds if only that is left. A service that borrows loses only its settings.
type ServiceDelete struct {
	Key        registry.ServiceKey
	IfRevision uint64
}

// ClusterUpdate sets a cluster's settings, making the cluster when missing, and makes the
// service one that stays when empty. No such service: ErrServiceNotFound.
type ClusterUpdate struct {
	Key     registry.ServiceKey
	Cluster registry.Cluster
}

// NamespaceCreate makes a record. There already: ErrNamespaceExists.
type NamespaceCreate struct{ Namespace registry.Namespace }

// NamespaceUpdate replaces a record. Not there: ErrNamespaceNotFound.
type NamespaceUpdate struct{ Namespace registry.Namespace }

// NamespaceDelete removes record and quota, and forgets the namespace. Not there:
// ErrNamespaceNotFound; with services: ErrNamespaceNotEmpty, its reason says how many. Configurations,
// standing drains and a fallback refuse it too. Drafts and the histories of deleted configurations go with it.
// From LevelNamespaceAccess on, so does the access to it, and other namespaces stop falling back to it.
type NamespaceDelete struct {
	ID string
	// Confirmed and Cautious act from LevelNamespaceAccess on. A deletion that is not Confirmed is ErrNamespaceNotEmpty if it
	// would take a draft or change a fallback or an API token, and a Cautious one also for a history or a permission. With
	// either field, a namespace that only its dependents name counts as there.
	Confirmed, Cautious bool
}
