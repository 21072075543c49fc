// Package plan decides what a bridge between two registries writes, and finds the differences
// between their answers. It is pure: callers pass in what they read and the time.
//
// An original is an instance that a client registered. A mirror is the bridge's copy of an
// original in the other registry; its metadata names the registry of the original.
package plan

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// keyDigest is the metadata key of a digest of the values that a mirror was written with.
// It tells a mirror that is out of date from one that the registry shows with other values.
const keyDigest = registry.KeyMirror + ".digest"

// Instance is an instance of either registry, with the values that consumers see.
type Instance struct {
	apiv1.InstanceKey
	apiv1.Values
	Healthy, Ephemeral bool
	// Revision and LastBeat are zero where the registry does not report them.
	Revision uint64
	LastBeat time.Time
}

// FromRollcall converts an instance of the native API. A mark that only an override gives it does not count.
func FromRollcall(in apiv1.Instance) Instance {
	read := Instance{
		InstanceKey: in.InstanceKey, Values: in.Values,
		Healthy: in.Healthy, Ephemeral: in.Ephemeral, Revision: in.Revision,
	}
	if in.Lease != nil {
		read.LastBeat = in.Lease.LastBeat
	}
	if read.Source() != "" && in.Registered != nil && in.Registered.Metadata[registry.KeyMirror] == "" {
		return read.unmarked()
	}
	return read
}

// Source names the registry that holds the original of a mirror. It is empty for an original.
func (in Instance) Source() string { return in.Metadata[registry.KeyMirror] }

// Serving reports whether consumers send requests to the instance.
func (in Instance) Serving() bool { return in.Healthy && in.Enabled }

// endpoint is the key without the cluster. Nacos 2, Nacos 3 and r-nacos identify an instance by it.
func (in Instance) endpoint() apiv1.InstanceKey {
	return apiv1.InstanceKey{ServiceKey: in.ServiceKey, IP: in.IP, Port: in.Port}
}

// mirror returns the copy of an original. With a ttl, the copy outlives its last beat that long.
func (in Instance) mirror(source string, ttl time.Duration) Instance {
	metadata := map[string]string{}
	maps.Copy(metadata, in.Metadata)
	metadata[registry.KeyMirror] = source
	if ttl > 0 {
		millis := strconv.FormatInt(ttl.Milliseconds(), 10)
		metadata[registry.KeyBeatTimeout], metadata[registry.KeyDeleteTimeout] = millis, millis
		delete(metadata, registry.KeyBeatInterval) // it must not exceed the timeouts
	}
	digest := fnv.New64a()
	fmt.Fprintf(digest, "%v %v %q", in.Weight, in.Enabled, metadata) // fmt sorts the keys
	metadata[keyDigest] = strconv.FormatUint(digest.Sum64(), 36)
	in.Metadata = metadata
	return in
}

// unmarked returns a mirror as an original. The mark stays, empty, because r-nacos ignores
// a write of empty metadata.
func (in Instance) unmarked() Instance {
	in.Metadata = maps.Clone(in.Metadata)
	in.Metadata[registry.KeyMirror] = ""
	delete(in.Metadata, keyDigest)
	return in
}

// Snapshot is one reading of a registry.
type Snapshot struct {
	Instances []Instance
	// Down says that the registry could not be read. Unread lists single services that could not.
	Down   bool
	Unread map[apiv1.ServiceKey]error
}

func (s Snapshot) knows(service apiv1.ServiceKey) bool { return !s.Down && s.Unread[service] == nil }

// ServiceName formats a key as NAMESPACE/GROUP@@NAME.
func ServiceName(k apiv1.ServiceKey) string { return k.Namespace + "/" + k.Group + "@@" + k.Service }

// CompareServices orders services by namespace, group and name.
func CompareServices(a, b apiv1.ServiceKey) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group),
		cmp.Compare(a.Service, b.Service))
}

// CompareKeys orders instances by service, address and cluster.
func CompareKeys(a, b apiv1.InstanceKey) int {
	return cmp.Or(CompareServices(a.ServiceKey, b.ServiceKey), cmp.Compare(a.IP, b.IP),
		cmp.Compare(a.Port, b.Port), cmp.Compare(a.Cluster, b.Cluster))
}
