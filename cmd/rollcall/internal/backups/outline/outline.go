// Package outline works out what a restore would change, from the backup and a backup of the present
// state. It keeps names and checksums and no contents, because the command may share its memory limit
// with a node. It is pure.
package outline

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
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

	texts intern.Table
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

// Read reads a backup file as a stream.
func Read(file io.Reader) (*Outline, error) {
	from := bufio.NewReader(file)
	for range 2 { // the format and the manifest
		if _, err := from.ReadSlice('\n'); err != nil {
			return nil, fmt.Errorf("read the head of the backup: %w", err)
		}
	}
	r, header, err := snapshot.NewReader(from)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	o := &Outline{
		services: map[registry.ServiceKey]*service{}, persistent: map[registry.InstanceKey]registration{},
		ephemeral: map[registry.InstanceKey]bool{}, edits: map[registry.InstanceKey]overlay{}, overrides: map[registry.InstanceKey]overlay{},
		contents: map[config.Key]map[string]checksum{}, mappings: map[config.Key]string{}, texts: intern.New(),
		fallbacks: map[fallback.Scope]*fallback.Rule{}, mirrors: map[string]string{},
		sources: map[registry.ServiceKey]registry.ServiceKey{}, stale: map[string]bool{}, serving: map[registry.ServiceKey]bool{},
	}
	unpacker := &codec.Unpacker{Level: header.Level}
	for {
		frame, block, err := r.Frame()
		if err != nil || frame != snapshot.FrameBlock {
			o.dropDerived()
			return o, err
		}
		if err := o.addBlock(string(block), unpacker); err != nil {
			return nil, err
		}
	}
}

func (o *Outline) addBlock(block string, unpacker *codec.Unpacker) error {
	for block != "" {
		text, rest, err := codec.NextRecord(block)
		if err != nil {
			return err
		}
		if whole, err := unpacker.Unpack([]byte(text)); err != nil {
			return err
		} else if whole != nil {
			text = string(whole)
		}
		r, err := codec.DecodeRecord(text)
		if err != nil {
			return err
		}
		o.add(&r, text)
		block = rest
	}
	return nil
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
		o.addInstance(o.texts.InstanceKey(r.Instance.In(r.Key)), r.Instance)
	case codec.RecordEdit:
		o.edits[o.texts.InstanceKey(r.Edit.Key)] = overlayOf(text, r.Edit.Until, r.Edit.Enabled)
	case codec.RecordOverride:
		o.overrides[o.texts.InstanceKey(r.Override.Key)] = overlayOf(text, r.Override.Until, r.Override.Enabled)
	case codec.RecordStandingDrain:
		rule, _ := standing.NewRule(*r.Standing) // a node refuses a backup with an invalid one
		o.standing = append(o.standing, rule)
	case codec.RecordFallback:
		rule, _ := fallback.NewRule(*r.Fallback) // a node refuses a backup with an invalid one
		o.fallbacks[rule.Scope] = rule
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
	in.Healthy = false // probes decide that
	o.persistent[k] = registration{sumOf(in.Spec), in.Enabled}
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
	o.contents[k][strings.Clone(v.Gray.Name)] = sumOf(sha256.Sum256([]byte(v.Content)), v.EncryptedDataKey, v.Attributes, v.Gray.Rule)
}
