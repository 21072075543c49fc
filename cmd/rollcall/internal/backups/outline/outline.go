// Package outline works out what a restore would change, from the backup and a backup of the present
// state. It keeps names and checksums and no contents, because the command may share its memory limit
// with a node. It is pure.
package outline

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

type checksum = [sha256.Size]byte

func sumOf(values ...any) checksum {
	hash := sha256.New()
	for _, v := range values {
		fmt.Fprintf(hash, "%#v\n", v)
	}
	return checksum(hash.Sum(nil))
}

// Outline is one state, without what changes by itself: health, revisions, histories and the timeline.
type Outline struct {
	globals            codec.Globals
	settings, accounts state.Sum
	switches           []registry.Pair
	// credentials has only the signing keys, users, roles, permissions and API tokens.
	credentials account.Accounts
	services    map[registry.ServiceKey]*service
	persistent  map[registry.InstanceKey]registration
	// ephemeral tells of each whether a connection owns it.
	ephemeral map[registry.InstanceKey]bool
	edits     map[registry.InstanceKey]overlay
	overrides map[registry.InstanceKey]overlay
	// contents are the formal and gray contents of each key, by gray name; mappings are formal texts.
	contents map[config.Key]map[string]checksum
	mappings map[config.Key]string

	standing  standing.Rules
	fallbacks map[fallback.Scope]*fallback.Rule
	mirrors   map[string]string
	// sources are those of the services that borrow, and stale the mirrors whose source cannot be read.
	sources map[registry.ServiceKey]registry.ServiceKey
	stale   map[string]bool
	// serving are the services with an instance that serves, drains apart. The value says that one of those is ephemeral.
	serving map[registry.ServiceKey]bool

	texts   intern.Table
	scratch []byte
	service registry.ServiceKey // of the last instance
}

type service struct {
	settings checksum
	clusters map[string]checksum
	// inUse are the clusters that have an ephemeral instance.
	inUse                        map[string]bool
	manual, healthy, onlyBorrows bool
}

// registration is a persistent instance without its edit and override.
type registration struct {
	values  checksum
	enabled bool
}

// overlay is an override or an edit. The zero value stands for none.
type overlay struct {
	values          checksum
	until           int64
	drains, enables bool
}

func overlayOf(record string, until int64, enabled *bool) overlay {
	return overlay{values: sumOf(record), until: until, drains: enabled != nil && !*enabled, enables: enabled != nil && *enabled}
}

// Open is archive.Open, and outlines the backup in the same pass.
func Open(from io.ReaderAt, size int64) (*archive.File, *Outline, error) {
	o := &Outline{
		services: map[registry.ServiceKey]*service{}, persistent: map[registry.InstanceKey]registration{},
		ephemeral: map[registry.InstanceKey]bool{}, edits: map[registry.InstanceKey]overlay{}, overrides: map[registry.InstanceKey]overlay{},
		contents: map[config.Key]map[string]checksum{}, mappings: map[config.Key]string{}, texts: intern.New(),
		fallbacks: map[fallback.Scope]*fallback.Rule{}, mirrors: map[string]string{},
		sources: map[registry.ServiceKey]registry.ServiceKey{}, stale: map[string]bool{}, serving: map[registry.ServiceKey]bool{},
	}
	file, err := archive.Open(from, size, o.add)
	o.dropDerived()
	return file, o, err
}

func (o *Outline) add(r *codec.Record, text string) {
	switch r.Kind {
	case codec.RecordGlobals:
		o.globals = r.Globals
	case codec.RecordSwitches:
		o.switches = r.Switches
		o.settings.Add(state.HashOf([]byte(text)))
	case codec.RecordNamespace, codec.RecordQuota:
		o.settings.Add(state.HashOf([]byte(text)))
	case codec.RecordService:
		o.addService(r.Service)
	case codec.RecordInstance:
		if r.Key != o.service {
			o.service = o.texts.ServiceKey(r.Key)
		}
		o.addInstance(o.texts.Address(r.Instance.Address).In(o.service), r.Instance)
	case codec.RecordEdit:
		o.edits[o.texts.InstanceKey(r.Edit.Key)] = overlayOf(text, r.Edit.Until, r.Edit.Enabled)
	case codec.RecordOverride:
		o.overrides[o.texts.InstanceKey(r.Override.Key)] = overlayOf(text, r.Override.Until, r.Override.Enabled)
	case codec.RecordStandingDrain:
		if rule, err := standing.NewRule(*r.Standing); err == nil { // loading the backup reports an invalid one
			o.standing = append(o.standing, rule)
		}
	case codec.RecordFallback:
		if rule, err := fallback.NewRule(*r.Fallback); err == nil {
			o.fallbacks[rule.Scope] = rule
		}
	case codec.RecordMirror:
		o.mirrors[o.texts.Get(r.Mirror.Namespace)] = o.texts.Get(r.Mirror.Link)
		o.stale[o.texts.Get(r.Mirror.Namespace)] = r.Mirror.Stale
	case codec.RecordConfigVersion:
		o.addVersion(r.Config.Key.Clone(), &r.Config.Version)
	}
	if r.Kind.Info().Domain == codec.DomainAccounts {
		o.addAccount(r, text)
	}
}

func (o *Outline) addService(s *registry.Service) {
	added := &service{settings: sumOf(s.ServiceSpec, s.Manual, s.Ephemeral), manual: s.Manual, clusters: map[string]checksum{}, inUse: map[string]bool{}}
	added.onlyBorrows = s.OnlyBorrows() // until an instance follows
	if s.MinInstances != nil {
		added.settings, added.manual = sumOf(added.settings, *s.MinInstances), true
	}
	for _, c := range s.Clusters {
		added.clusters[o.texts.Get(c.Name)] = sumOf(c)
	}
	if source, borrows := s.Source(); borrows {
		o.sources[o.texts.ServiceKey(s.Key)] = o.texts.ServiceKey(source)
	}
	o.services[o.texts.ServiceKey(s.Key)] = added
}

// cluster is the settings of a cluster. One that is absent has those that a registration would give it.
func (s *service) cluster(name string) checksum {
	if sum, found := s.clusters[name]; found {
		return sum
	}
	return sumOf(registry.NewCluster(name))
}

func (o *Outline) addInstance(k registry.InstanceKey, in *registry.Instance) {
	if s := o.services[k.Service]; s != nil {
		s.onlyBorrows = false
		if s.healthy = s.healthy || in.Healthy; in.Ephemeral {
			s.inUse[k.Cluster] = true
		}
	}
	if outbox.Usable(in) {
		o.serving[k.Service] = o.serving[k.Service] || in.Ephemeral
	}
	if in.Ephemeral {
		o.ephemeral[k] = in.Session != ""
		return
	}
	registered := registry.Instance{Spec: in.Spec}
	registered.Healthy = false // probes decide that
	o.scratch = codec.AppendInstance(o.scratch[:0], registry.ServiceKey{}, &registered)
	o.persistent[k] = registration{sha256.Sum256(o.scratch), in.Enabled}
}

// addVersion is given the versions of a key in their order.
func (o *Outline) addVersion(k config.Key, v *config.Version) {
	if k.IsMapping() && v.Gray.Name == "" {
		o.mappings[k] = strings.Clone(v.Content)
	}
	if v.Deleted() {
		if delete(o.contents[k], v.Gray.Name); len(o.contents[k]) == 0 {
			delete(o.contents, k)
		}
		return
	}
	if o.contents[k] == nil {
		o.contents[k] = map[string]checksum{}
	}
	o.scratch = codec.AppendConfigVersion(o.scratch[:0], k, &config.Version{Gray: v.Gray, Value: v.Value})
	o.contents[k][strings.Clone(v.Gray.Name)] = sha256.Sum256(o.scratch)
}
