package command

import "github.com/rollcall-io/rollcall/internal/registry"

// Register puts an instance, making service and cluster when missing.
//
// An instance that is there keeps its id and its lease number and is otherwise
// replaced whole, with a new generation and a new grant. If the key is registered as
// the other kind: ErrKindMismatch. FromBeat marks a registration made by a full beat:
// it is refused with ErrTombstoned while the key's tombstone stands, and changes nothing
// when the instance is there meanwhile; without it a tombstone is cleared.
type Register struct {
	Service  registry.ServiceKey
	Spec     registry.Spec
	FromBeat bool
	// Named is set by a PUT. Where the key takes edits, these fields go into its edit and
	// nothing is registered; see registry.InstanceEdit.
	Named Fields
	// OverGRPC is set for a persistent instance that is registered over gRPC; see registry.Instance. Any other registration
	// with Enabled false ends the Enabled true of the key's edit.
	OverGRPC bool
}

// Deregister removes an instance and leaves a tombstone for ephemeral ones. Nothing
// there: success without change. Registered as another kind than Kind: ErrKindMismatch.
// It clears the key's edit and override, also that of an instance which was evicted before.
type Deregister struct {
	Key  registry.InstanceKey
	Kind registry.Kind
	// ByClient marks the request of an SDK, which withdraws only the claim of its heartbeats: an
	// instance that sessions claim stays, and the claims of those from ClientIP are challenged.
	ByClient bool
	ClientIP string
	// Call limits what is cleared. The node that proposes the command fills it in.
	Call Call
}

// Update replaces an instance that must be there (PUT by a Java client): the service,
// else ErrServiceNotFound, and an instance with the same ip, port and kind in any
// cluster, else ErrInstanceNotFound. Then it acts as a Register.
type Update struct {
	Service registry.ServiceKey
	Spec    registry.Spec
	// Named is as in Register.
	Named Fields
}

// Patch changes the given fields of an instance that must be there, else
// ErrServiceNotFound or ErrInstanceNotFound. Metadata is replaced whole, or with Merge
// its pairs are added to those that are there. The generation stays; an ephemeral
// instance's lease is granted anew. Where the key takes edits, the fields go into its edit
// instead, and metadata is always merged.
type Patch struct {
	Key      registry.InstanceKey
	Weight   *float64
	Enabled  *bool
	Healthy  *bool
	App      *string
	Metadata *registry.Metadata
	Merge    bool
	// Named, unless 0, limits an edit to these of the given fields.
	Named Fields
	// Lasting makes the patch an edit, whoever claims the instance. The named fields of the edit are replaced, its
	// metadata too unless Merge is set, and a field without a value leaves the edit.
	Lasting bool
}

// MetadataBatch merges metadata into instances of one service, or deletes its keys
// from them. Targets lists them; with none, all of Kind are meant. What is not there, the
// service too, is skipped. Result.Touched lists what was found. If one of the results is
// invalid, nothing changes. A lease whose timeouts change is granted anew. Where a key takes
// edits, the change goes into its edit.
type MetadataBatch struct {
	Service  registry.ServiceKey
	Delete   bool
	Kind     registry.Kind
	Targets  []registry.Target
	Metadata registry.Metadata
	// Lasting puts the change into each instance's edit. A deletion then leaves the client's own keys.
	Lasting bool
}

// HealthBatch flips the health of instances by lease. An item whose lease is gone or
// was granted again is skipped; so is the whole batch when Term is not the entry's term.
type HealthBatch struct {
	Term  uint64
	Items []HealthItem
}

// HealthItem is one flip.
type HealthItem struct {
	Lease   uint32
	Grant   registry.Position
	Healthy bool
}

// ProbeBatch sets the health of persistent instances. An item whose instance is gone,
// is ephemeral or has another generation is skipped; so is the whole batch when Term
// is not the entry's term.
type ProbeBatch struct {
	Term  uint64
	Items []ProbeItem
}

// ProbeItem is one probe's verdict.
type ProbeItem struct {
	Key        registry.InstanceKey
	Generation registry.Position
	Healthy    bool
}

// EvictBatch removes instances whose lease ran out, with the guards of HealthBatch.
// It leaves no tombstones.
type EvictBatch struct {
	Term  uint64
	Items []registry.LeaseRef
}

// KeyOf is the instance that a command is about, and whether it is about exactly one.
func KeyOf(c Command) (registry.InstanceKey, bool) {
	switch c := c.(type) {
	case Register:
		return c.Spec.Address.In(c.Service), true
	case Update:
		return c.Spec.Address.In(c.Service), true
	case Deregister:
		return c.Key, true
	case Envelope:
		return KeyOf(c.Command)
	case Patch:
		return c.Key, true
	}
	return registry.InstanceKey{}, false
}
