package usage

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// What records take on the heap apart from their texts, in bytes, with their places in the tables.
// A test of fsm compares the estimates with the heap.
const (
	instanceBytes  = 384
	serviceBytes   = 384
	clusterBytes   = 176
	pairBytes      = 32
	overlayBytes   = 640 // an edit or an override, and the copy of the instance that shows it
	tombstoneBytes = 256

	// NamespaceBytes is the cost of a namespace that holds anything, or of its record.
	NamespaceBytes = 512
	// SessionBytes is the cost of a session.
	SessionBytes = 512
	// MarkBytes is the cost of a closed session's mark, or of a challenge.
	MarkBytes = 256
	// AccountBytes is the cost of a user, a role binding, a permission or a token.
	AccountBytes = 256
)

// text is the memory of n bytes of text. The allocator rounds up by at most an eighth.
func text(n int) int64 { return int64(n + n/8) }

func keyText(k registry.ServiceKey) int { return len(k.Namespace) + len(k.Grouped) }

// Metadata is the size of metadata. It rounds pair by pair, so that a merge adds exactly its new pairs.
func Metadata(m registry.Metadata) (bytes int64) {
	for _, p := range m {
		bytes += pairBytes + text(len(p.Key)+len(p.Value))
	}
	return bytes
}

// Instance is the size of an instance, or of a claim that waits behind its owner.
func Instance(s *registry.Spec) int64 {
	return instanceBytes + text(len(s.IP)+len(s.Cluster)+len(s.App)+len(s.InstanceID)) + Metadata(s.Metadata)
}

// Service is the size of a service without its instances.
func Service(s *registry.Service) int64 {
	size := NewService(s.Key) + Settings(&s.ServiceSpec)
	for i := range s.Clusters {
		size += Cluster(&s.Clusters[i])
	}
	return size
}

// NewService is the size of a service without settings and clusters.
func NewService(k registry.ServiceKey) int64 { return serviceBytes + text(keyText(k)) }

// Settings is the size of a service's settings.
func Settings(s *registry.ServiceSpec) int64 {
	return Metadata(s.Metadata) + text(len(s.Selector.Expression))
}

// Cluster is the size of a cluster's settings.
func Cluster(c *registry.Cluster) int64 {
	k := &c.Checker
	return NewCluster(c.Name) + Metadata(c.Metadata) + text(len(k.Path)+len(k.Headers)+len(k.User)+len(k.Password)+len(k.Command))
}

// NewCluster is the size of a cluster that a registration creates.
func NewCluster(name string) int64 { return clusterBytes + text(len(name)) }

// Namespace is the size of a namespace's record.
func Namespace(n registry.Namespace) int64 {
	return NamespaceBytes + text(len(n.ID)+len(n.Name)+len(n.Description))
}

// Overlay is the size of an edit or an override with some metadata.
func Overlay(k registry.InstanceKey, m registry.Metadata) int64 {
	return overlayBytes + text(keyText(k.Service)+len(k.IP)) + Metadata(m)
}

// Edit is the size of an edit.
func Edit(e *registry.InstanceEdit) int64 { return Overlay(e.Key, e.Metadata) + Metadata(e.Removed) }

// Tombstone is the size of a deregistered instance's mark.
func Tombstone(k registry.InstanceKey) int64 {
	return tombstoneBytes + text(keyText(k.Service)+len(k.IP))
}

// Accounts is the size of all accounts.
func Accounts(a *account.Accounts) int64 {
	texts := 0
	for _, p := range a.Permissions {
		texts += len(p.Resource)
	}
	for _, t := range a.Tokens {
		texts += len(t.Namespaces) * registry.MaxNamespace
	}
	for _, p := range a.People {
		texts += len(p.Issuer) + len(p.Subject) + len(p.Roles)*account.MaxRole
	}
	return int64(len(a.Users)+len(a.Bindings)+len(a.Permissions)+len(a.Tokens)+len(a.Logouts)+len(a.People))*AccountBytes + text(texts)
}
