package state

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// keeper puts what running clients have registered into the state of a backup. All that it decides is
// a rule of Apply. It changes next, with its digest and ledger, and only reads live.
//
// Present ephemeral instances stay, and displace what the backup has at their addresses. Those of the backup join a
// service only if it has no healthy instance now, and only as far as its limit leaves room. Services get the backup's
// settings. Edits and overrides follow their instances, but a key that is drained now keeps its present ones.
type keeper struct {
	next, live *State
	// foreign says that the backup is another cluster's. The connections of this cluster are either
	// still open, and then in live, or have ended.
	foreign bool
	// drains are the keys that keep their present override and edit for the sake of a drain.
	drains map[registry.InstanceKey]bool

	leases []table.LeaseSlot
	// freeLeases is how many the backup's instances can still get.
	freeLeases int
	// unnumbered are the backup's instances whose lease numbers are in use, not yet in the digest.
	unnumbered []table.LeaseSlot
	record     []byte
}

func keepClients(next, live *State, foreign bool) {
	k := &keeper{next: next, live: live, foreign: foreign, freeLeases: table.MaxLeases - live.Leases.InUse()}
	for _, key := range k.serviceKeys() {
		k.mergeService(key)
	}
	k.numberLeases()
	k.mergeWaiting()
	k.mergeSessions()
	k.mergeChallenges()
	k.keepMarks()
	k.findDrains()
	k.mergeEdits()
	k.mergeOverrides()
	applyOverlays(next)
}

// count adds a record to the digest, or with sign -1 takes it out. Its memory is used again.
func (k *keeper) count(record []byte, sign int64) {
	if k.record = record[:0]; sign > 0 {
		k.next.Sum.Add(HashOf(record))
	} else {
		k.next.Sum.Sub(HashOf(record))
	}
}

func (k *keeper) countInstance(key registry.ServiceKey, in *registry.Instance, sign int64) {
	k.count(codec.AppendInstance(k.record, key, in), sign)
	k.next.ledger.Instance(key.Namespace, in, sign)
}

func isEphemeral(in *registry.Instance) bool { return in != nil && in.Ephemeral }

// kept reports whether a key has an instance that stays as it is.
func (k *keeper) kept(key registry.InstanceKey) bool { return isEphemeral(k.live.Reg.Instance(key)) }

// added reports whether a key has an ephemeral instance of the backup, once the services are merged.
func (k *keeper) added(key registry.InstanceKey) bool {
	return !k.kept(key) && isEphemeral(k.next.Reg.Instance(key))
}

// revives reports whether claims of a backup's session may return; "" stands for heartbeats. They do only
// from a foreign backup, and only if this cluster has no record or mark of that session.
func (k *keeper) revives(session string) bool {
	if session == "" {
		return true
	}
	s, closed := k.next.Sessions.Peek(session), &k.live.Closed
	return k.foreign && k.live.Sessions.Peek(session) == nil &&
		closed.Get(SessionMark{ID: session}) == nil && closed.Get(SessionMark{ID: session, Node: s.Node}) == nil
}

// serviceKeys are the services of the backup, then the others that have an ephemeral instance.
func (k *keeper) serviceKeys() (keys []registry.ServiceKey) {
	for _, s := range []*State{k.next, k.live} {
		for _, namespace := range s.Reg.Namespaces() {
			for _, svc := range s.Reg.Services(namespace) {
				if s == k.next || k.next.Reg.Service(svc.Key) == nil && slices.ContainsFunc(svc.Instances(), isEphemeral) {
					keys = append(keys, svc.Key)
				}
			}
		}
	}
	return keys
}

// mergeService publishes a service with its instances as their clients registered them.
func (k *keeper) mergeService(key registry.ServiceKey) {
	saved, present := k.next.Reg.Service(key), k.live.Reg.Service(key)
	if present == nil {
		present = new(registry.Service)
	}
	settings, instances := *present, k.keptOf(present)
	if saved != nil {
		k.count(codec.AppendService(k.record, saved), -1)
		settings = *saved
		settings.Clusters = withClustersOf(saved, present, instances)
		instances = append(instances, k.restoredOf(saved, present, instances)...)
		slices.SortFunc(instances, func(a, b *registry.Instance) int { return a.Address.Compare(b.Address) })
	} else if k.next.Reg.AddNamespace(key.Namespace) {
		k.count(codec.AppendKnown(k.record, key.Namespace), 1)
	}
	if len(instances) > 0 {
		settings.EmptySince = 0
	} else if settings.Len() > 0 {
		settings.EmptySince = k.live.Globals.LastTime
	}
	svc := registry.Assemble(settings, instances)
	k.count(codec.AppendService(k.record, svc), 1)
	k.next.Publish(svc)
}

// keptOf counts and returns the ephemeral instances of a present service.
func (k *keeper) keptOf(present *registry.Service) (kept []*registry.Instance) {
	for _, shown := range present.Instances() {
		if in := shown.Registered(); in.Ephemeral {
			kept = append(kept, in)
			k.place(present.Key, in)
		}
	}
	return kept
}

func (k *keeper) place(key registry.ServiceKey, in *registry.Instance) {
	k.countInstance(key, in, 1)
	if in.Lease != 0 {
		k.leases = append(k.leases, table.LeaseSlot{Key: key, In: in})
	}
}

// restoredOf returns the instances of a backup's service that join the kept ones.
func (k *keeper) restoredOf(saved, present *registry.Service, kept []*registry.Instance) (restored []*registry.Instance) {
	served := slices.ContainsFunc(present.Instances(), func(in *registry.Instance) bool { return in.Healthy })
	ids := newSnowflakes(kept, saved.Instances())
	room := registry.MaxInstances - len(kept) // for the backup's ephemeral instances
	for _, in := range saved.Instances() {
		if !in.Ephemeral {
			room--
		}
	}
	for _, shown := range saved.Instances() {
		in := shown.Registered() // nobody else has it yet, so it may be changed
		k.countInstance(saved.Key, in, -1)
		if isEphemeral(present.Instance(in.Address)) || in.Ephemeral && (served || room <= 0 || !k.revives(in.Session) || k.losesDrain(in.Address.In(saved.Key))) {
			continue
		}
		if in.Lease != 0 {
			if k.freeLeases--; k.freeLeases < 0 {
				continue
			}
		}
		if in.Ephemeral {
			room--
		}
		in.SnowflakeID, restored = ids.beside(in.SnowflakeID), append(restored, in)
		if k.live.Leases.Get(in.Lease).In != nil {
			k.unnumbered = append(k.unnumbered, table.LeaseSlot{Key: saved.Key, In: in})
		} else {
			k.place(saved.Key, in)
		}
	}
	return restored
}

// numberLeases makes the table of leases, and gives the lowest free numbers to those that need one.
func (k *keeper) numberLeases() {
	k.next.Leases, _ = table.LeasesOf(slices.Values(k.leases)) // the numbers are valid and distinct
	for _, slot := range k.unnumbered {
		slot.In.Lease = k.next.Leases.Lowest()
		k.next.Leases.Set(slot.Key, slot.In)
		k.countInstance(slot.Key, slot.In, 1)
	}
}

// withClustersOf is the clusters of saved, and those of present that only the kept instances need.
func withClustersOf(saved, present *registry.Service, kept []*registry.Instance) []registry.Cluster {
	draft := registry.Edit(saved)
	for _, in := range kept {
		if _, known := draft.Service().Cluster(in.Cluster); known {
			continue
		}
		if c, found := present.Cluster(in.Cluster); found {
			draft.PutCluster(c)
		}
	}
	return draft.Service().Clusters
}

// snowflakes keeps the snowflake ids of one service distinct.
type snowflakes struct {
	kept, used map[uint32]bool
	lowest     uint32
}

func newSnowflakes(kept, saved []*registry.Instance) *snowflakes {
	s := &snowflakes{kept: make(map[uint32]bool), used: make(map[uint32]bool), lowest: 1}
	for _, in := range kept {
		s.kept[in.SnowflakeID], s.used[in.SnowflakeID] = true, true
	}
	for _, in := range saved {
		s.used[in.SnowflakeID] = true
	}
	return s
}

// beside is the id of a backup's instance, or a free one if a kept instance has it.
func (s *snowflakes) beside(id uint32) uint32 {
	if id == 0 || !s.kept[id] {
		return id
	}
	for s.used[s.lowest] {
		s.lowest++
	}
	s.used[s.lowest] = true
	return s.lowest
}
