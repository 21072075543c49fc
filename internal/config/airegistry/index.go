package airegistry

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// maxVersions lets one log entry delete all keys of a name.
const maxVersions = 1000

// part is one of the keys of a version: ID-VERSION and a suffix, in a group.
type part struct{ group, suffix string }

// kind is what differs between the layouts of MCP servers and agents.
type kind struct {
	noun string
	// index is the key that lists the versions. Its dataId has no version.
	index part
	// parts begin with the one that describes a version.
	parts             []part
	indexTag, partTag string
	// summary are the fields that the index repeats from the latest version.
	summary []string
	// latestFlag marks that version in the index.
	latestFlag string
	// fits reports whether an index may have an id.
	fits                  func(id, name string) bool
	codeName, codeVersion int
}

// index lists the versions of one name. One that comes from a snapshot is shared and immutable.
type index struct {
	*kind
	id, name, latest string
	fields           Object
	versions         []Object
	// at has the position of each version, and listed is the JSON of all. Only a shared index has them.
	at     map[string]int
	listed string
}

func (s snapshot) indexKey(k *kind, id string) config.Key {
	return config.Key{Namespace: s.namespace, Group: k.index.group, DataID: id + k.index.suffix}
}

func (s snapshot) key(p part, id, version string) config.Key {
	return config.Key{Namespace: s.namespace, Group: p.group, DataID: id + "-" + escapeVersion(version, ":", "") + p.suffix}
}

// index is nil unless the key holds an index. An ordinary configuration may be in the same group.
func (s snapshot) index(k *kind, id string) (*index, error) {
	return k.indexForm(id).of(s, s.indexKey(k, id))
}

func (k *kind) indexForm(id string) form[*index] {
	return form[*index]{indexCost, func(content string) (*index, int) { return k.parseIndex(id, content) }}
}

func (k *kind) parseIndex(id, content string) (_ *index, bytes int) {
	const perIndex, perVersion = 512, 96
	fields := parse(content)
	x := &index{kind: k, id: strings.Clone(id), name: fields.text("name"), latest: fields.text("latestPublishedVersion"), fields: fields}
	x.versions, _ = fields.objects("versionDetails", config.MaxOps)
	if x.name == "" || len(x.versions) == 0 || !k.fits(id, x.name) {
		return nil, 0
	}
	x.markLatest()
	x.at, x.listed = make(map[string]int, len(x.versions)), array(x.versions)
	bytes = perIndex + fields.weight() + len(x.listed)
	for i, v := range x.versions {
		x.at[v.text("version")] = i
		bytes += perVersion + memberBytes*cap(v)
	}
	return x, bytes
}

// eachIndex visits all of a kind, in the order of their keys. Memory is reserved for one at a time, so visit must not keep them.
func (s snapshot) eachIndex(k *kind, visit func(*index)) error {
	for c := range s.view.InGroup(s.namespace, k.index.group) {
		id, isIndex := strings.CutSuffix(c.Key.DataID, k.index.suffix)
		if !isIndex {
			continue
		}
		x, err := s.index(k, id)
		if err != nil {
			return err
		}
		if x != nil {
			visit(x)
		}
	}
	return nil
}

// detail is what a shared index says of a version, or nil.
func (x *index) detail(version string) Object {
	if i, found := x.at[version]; found {
		return x.versions[i]
	}
	return nil
}

// resolve takes "" for the latest version.
func (x *index) resolve(version string) (string, error) {
	if version = cmp.Or(version, x.latest); x.detail(version) == nil {
		return "", notFound(x.codeVersion, "%s %q has no version %.80q", x.noun, x.name, version)
	}
	return version, nil
}

func (s snapshot) unknown(k *kind, name string) error {
	return notFound(k.codeName, "%s %.128q not found in namespace %s", k.noun, name, s.namespace)
}

// markLatest sets the flags. If the latest version is gone, the highest takes its place.
func (x *index) markLatest() {
	if x.position(x.latest) < 0 {
		x.latest = slices.MaxFunc(x.versions, func(a, b Object) int { return compareVersions(a.text("version"), b.text("version")) }).text("version")
	}
	for i := range x.versions {
		x.versions[i].set(x.latestFlag, strconv.FormatBool(x.versions[i].text("version") == x.latest))
	}
}

func (x *index) position(version string) int {
	return slices.IndexFunc(x.versions, func(v Object) bool { return v.text("version") == version })
}

// draft is a copy that may be changed.
func (s snapshot) draft(x *index) (*index, error) {
	const copies = 12 // the parsed versions, the content, the log entry and the state
	if err := s.who.Reserve(copies * x.fields.Size()); err != nil {
		return nil, err
	}
	d := &index{kind: x.kind, id: x.id, name: x.name, latest: x.latest, fields: slices.Clone(x.fields)}
	for _, v := range x.versions {
		d.versions = append(d.versions, slices.Clone(v))
	}
	return d, nil
}

// indexOp stores a draft. newest describes its latest version, or is nil if that has not changed.
func (s snapshot) indexOp(d *index, newest Object) config.Op {
	if newest != nil {
		for _, name := range d.summary {
			d.fields.set(name, newest.raw(name))
		}
	}
	d.markLatest()
	d.fields.setText("name", d.name)
	d.fields.setText("latestPublishedVersion", d.latest)
	d.fields.set("versionDetails", array(d.versions))
	const maxTag = 64
	tags := d.indexTag
	if tag := "mcpServerName=" + d.name; d.kind == servers && len(tag) <= maxTag && !strings.Contains(tag, ",") {
		tags += "," + tag
	}
	return s.op(s.indexKey(d.kind, d.id), d.fields.String(), d.name, tags)
}

func now() string { return time.Now().UTC().Format(time.RFC3339) }
