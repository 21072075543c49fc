// Package manifest holds export, diff and apply: the declarative form of everything that
// operators, rather than clients, put into the registry.
package manifest

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

// version is the format of a manifest.
const version = "rollcall/v1"

// manifest is the content of a file. A nil section is not managed by it; an empty one says
// that nothing of its kind should exist.
type manifest struct {
	APIVersion  string       `json:"apiVersion"`
	Namespaces  []namespace  `json:"namespaces,omitzero"`
	Quotas      []quota      `json:"quotas,omitzero"`
	Services    []service    `json:"services,omitzero"`
	Instances   []instance   `json:"instances,omitzero"`
	Overrides   []override   `json:"overrides,omitzero"`
	Users       []user       `json:"users,omitzero"`
	Permissions []permission `json:"permissions,omitzero"`

	StandingDrains []standingDrain `json:"standingDrains,omitzero"`
	Fallbacks      []fallbackEntry `json:"fallbacks,omitzero"`

	lines entryLines
	// emptyNamespaces are the lines that give an entry an empty namespace, as a template does for an unset variable.
	emptyNamespaces []int
}

type namespace struct {
	ID string `json:"id"`
	apiv1.NamespaceSpec
	// Implicit marks a namespace that nobody created. It is listed for a permission, and created only if that needs it.
	Implicit bool `json:"implicit,omitempty"`
}

type service struct {
	apiv1.ServiceKey
	// ProtectThreshold is nil where the file leaves it out, which matters to onlyMinimum.
	ProtectThreshold *float64               `json:"protectThreshold,omitempty"`
	Metadata         map[string]string      `json:"metadata,omitempty"`
	Selector         string                 `json:"selector,omitempty"`
	MinInstances     *minimum               `json:"minInstances,omitempty"`
	Clusters         []apiv1.ServiceCluster `json:"clusters,omitempty"`
}

func serviceOf(s apiv1.Service, clusters []apiv1.ServiceCluster) service {
	return service{ServiceKey: s.ServiceKey, ProtectThreshold: new(s.ProtectThreshold), Metadata: s.Metadata, Selector: s.Selector, Clusters: clusters}
}

func (s service) spec() apiv1.ServiceSpec {
	spec := apiv1.ServiceSpec{Metadata: s.Metadata, Selector: s.Selector}
	if s.ProtectThreshold != nil {
		spec.ProtectThreshold = *s.ProtectThreshold
	}
	return spec
}

// instance is a persistent instance with the values of its registration.
type instance struct {
	apiv1.InstanceKey
	Weight   *float64          `json:"weight"`
	Enabled  *bool             `json:"enabled"`
	App      string            `json:"app,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty"`
}

type override struct {
	apiv1.InstanceKey
	apiv1.OverrideValues
}

type user struct {
	Name string `json:"name"`
	// Source is set for a person who signs in elsewhere, and Issuer and Subject if that is through OpenID Connect.
	Source  string   `json:"source,omitempty"`
	Issuer  string   `json:"issuer,omitempty"`
	Subject string   `json:"subject,omitempty"`
	Roles   []string `json:"roles,omitempty"`

	// passwordless marks a local user who can still become a person from the directory.
	passwordless bool
	// absent marks a person of the file whom the cluster does not have.
	absent bool
}

type permission struct {
	apiv1.Permission
	// NeverMatches marks a stored permission that the API refuses. It is kept where it exists, and never created.
	NeverMatches bool `json:"neverMatches,omitempty"`
}

var _, _ yamldoc.Requirer = instance{}, override{}

// RequiredFields keeps a forgotten port from becoming port 0, which is valid.
func (instance) RequiredFields() []string { return []string{"port"} }

// RequiredFields has the port, for the same reason.
func (override) RequiredFields() []string { return []string{"port"} }

// parse reads one YAML or JSON document.
func parse(raw []byte) (m manifest, err error) {
	document, err := yamldoc.Parse(raw)
	if err != nil {
		return m, err
	}
	if err := document.Decode(&m); err != nil {
		return m, err
	}
	if m.APIVersion != version {
		return m, fmt.Errorf("apiVersion %q: must be %s; rollcall export shows the format", m.APIVersion, version)
	}
	sections, err := document.Fields()
	m.lines = entryLines{}
	for _, section := range sections {
		entries, _ := section.Value.Items()
		name := strings.ToLower(section.Key)
		for _, entry := range entries {
			m.lines[name] = append(m.lines[name], entry.Line())
			m.emptyNamespaces = append(m.emptyNamespaces, emptyNamespacesOf(entry)...)
			if name == sectionFallbacks || strings.EqualFold(name, sectionStandingDrains) {
				err = cmp.Or(err, unlessWidened(entry))
			}
		}
	}
	return m, err
}

// unlessWidened refuses "group:" or "service:" without a value, as a template writes it for an unset variable.
// It decodes like an absent field, so the rule would cover all.
func unlessWidened(rule yamldoc.Value) error {
	fields, err := rule.Fields()
	for _, f := range fields {
		if key := strings.ToLower(f.Key); f.Value.Null() && (key == "group" || key == "service") {
			return fmt.Errorf("line %d: %s is empty: name it, or leave it out to cover all", f.Line, key)
		}
	}
	return err
}

func emptyNamespacesOf(entry yamldoc.Value) (lines []int) {
	fields, _ := entry.Fields() // the entry has been decoded
	for _, f := range fields {
		if !strings.EqualFold(f.Key, "namespace") {
			continue
		}
		text, err := f.Value.Text()
		if err == nil && text == "" {
			lines = append(lines, f.Line)
		}
	}
	return lines
}

// entryLines are the lines on which the entries of each section begin.
type entryLines map[string][]int

// place names an entry, with its line if that is known.
func (l entryLines) place(section string, i int) string {
	if lines := l[strings.ToLower(section)]; i < len(lines) {
		return fmt.Sprintf("line %d: %s[%d]", lines[i], section, i)
	}
	return fmt.Sprintf("%s[%d]", section, i)
}

// forget is for a section that loses an entry, since those behind it move.
func (l entryLines) forget(section string) { delete(l, strings.ToLower(section)) }
