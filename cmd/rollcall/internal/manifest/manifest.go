// Package manifest holds export, diff and apply: the declarative form of everything that
// operators, rather than clients, put into the registry.
package manifest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// version is the format of a manifest.
const version = "rollcall/v1"

// manifest is the content of a file. A nil section is not managed by it; an empty one says
// that nothing of its kind should exist.
type manifest struct {
	APIVersion  string       `json:"apiVersion"`
	Namespaces  []namespace  `json:"namespaces,omitzero"`
	Services    []service    `json:"services,omitzero"`
	Instances   []instance   `json:"instances,omitzero"`
	Overrides   []override   `json:"overrides,omitzero"`
	Users       []user       `json:"users,omitzero"`
	Permissions []permission `json:"permissions,omitzero"`
}

type namespace struct {
	ID string `json:"id"`
	apiv1.NamespaceSpec
}

type service struct {
	apiv1.ServiceKey
	apiv1.ServiceSpec
	Clusters []apiv1.ServiceCluster `json:"clusters,omitempty"`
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
	Name  string   `json:"name"`
	Roles []string `json:"roles,omitempty"`
}

type permission apiv1.Permission

// parse reads one YAML or JSON document. It goes by way of JSON, which refuses unknown fields
// and a number in place of a string: YAML would turn the version 1.10 into "1.1".
func parse(text []byte) (m manifest, err error) {
	var tree any
	documents := yaml.NewDecoder(bytes.NewReader(text))
	if err := documents.Decode(&tree); err != nil && !errors.Is(err, io.EOF) {
		return m, err
	}
	if err := documents.Decode(new(any)); !errors.Is(err, io.EOF) {
		return m, errors.New("holds more than one YAML document: merge them")
	}
	raw, err := json.Marshal(tree)
	if err != nil {
		return m, err
	}
	strict := json.NewDecoder(bytes.NewReader(raw))
	strict.DisallowUnknownFields()
	if err := strict.Decode(&m); err != nil {
		return m, decodeError(err)
	}
	if m.APIVersion != version {
		return m, fmt.Errorf("apiVersion %q: must be %s; rollcall export shows the format", m.APIVersion, version)
	}
	return m, nil
}

// embedded matches the names of embedded Go types in the path of a field.
var embedded = regexp.MustCompile(`\.[A-Z]\w*`)

func decodeError(err error) error {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return errors.New(strings.TrimPrefix(err.Error(), "json: "))
	}
	advice := "rollcall export shows the format"
	if wrong.Type.Kind() == reflect.String {
		advice = "put the value in quotes"
	}
	return fmt.Errorf("%s: unexpected %s: %s", cmp.Or(embedded.ReplaceAllString(wrong.Field, ""), "top level"),
		wrong.Value, advice)
}
