package manifest

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const head = "apiVersion: rollcall/v1\n"

func TestApply_RefusalsNameLineFieldAndForm(t *testing.T) {
	s := clitest.New(t, Commands)
	const db = "instances:\n  - {service: db, ip: 10.0.0.1"
	for text, says := range map[string]string{
		db + ", port: 1}\n---\n# none\n---\nusers: []": "line 7: holds more than one YAML document",
		"namespaces: [{id: a, name: \xc9\xfa}]":        "line 2: is not UTF-8",
		db + "}":                                       "line 3: instances[0]: port is missing",
		db + ", port: }":                               "line 3: instances[0]: port is missing",
		db + ", port: http}":                           `line 3: instances[0].port: unexpected "http": must be a whole number from 0 to 65535`,
		db + ", port: 1, wieght: 1}":                   `line 3: instances[0]: unknown field "wieght": the fields are`,
		db + ", port: 1, enabled: maybe}":              "instances[0].enabled: unexpected \"maybe\": must be true or false",
		db + ", port: 1, weight: -1}":                  "line 3: instances[0]: weight",
		"overrides:\n  - until: 2030-01-02":            `line 3: overrides[0].until: unexpected "2030-01-02": must be a date and time with a zone`,
		"services: {service: a}":                       "line 2: services: must be a list",
		"services: [{service: a, clusters: [{checker: {type: htp, path: /}}]}]": "must be TCP, HTTP",
	} {
		s.Stdin = head + text
		s.Fails("apply -f - --prune --yes --addr 127.0.0.1:1", cli.ExitUsage, says)
	}
}

func normalized(t rapid.TB, text string) manifest {
	t.Helper()
	m, err := parse([]byte(text))
	if err == nil {
		err = m.normalize("")
	}
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	m.lines = nil
	return m
}

func TestParse_OrdinarySpellingsGiveTheCleanResult(t *testing.T) {
	const db = "instances: [{service: db, ip: 10.0.0.1, "
	for typed, clean := range map[string]string{
		db + `port: "80", enabled: no, Weight: 1e2}]`:                            db + `port: 80, enabled: false, weight: 100}]`,
		db + `port: 0, weight: 010, metadata: {1.10: 2, b: true}}]`:              db + `port: 0, weight: 10, metadata: {"1.10": "2", b: "true"}}]`,
		db + `weight: 5, <<: {port: 1, weight: 2}}]`:                             db + `port: 1, weight: 5}]`,
		"services: [{service: a, clusters: [{checker: {type: http, path: /}}]}]": "services: [{service: a, clusters: [{checker: {type: HTTP, path: /}}]}]",
	} {
		if got, want := normalized(t, "---\n# note\n---\n"+head+typed), normalized(t, head+clean); !reflect.DeepEqual(got, want) {
			t.Errorf("%s gives %+v", typed, got)
		}
	}
}

func TestCheckNewNames_SpacesAroundANameNeedAClusterThatHasIt(t *testing.T) {
	m := normalized(t, head+`namespaces: [{id: "prod "}]`)
	if err := m.checkNewNames(&live{}); err == nil || !strings.Contains(err.Error(), "namespaces[0]") {
		t.Errorf("new: %v", err)
	}
	if err := m.checkNewNames(&live{manifest: m}); err != nil {
		t.Errorf("known: %v", err)
	}
}

var awkwardText = rapid.OneOf(rapid.StringN(1, 8, -1), rapid.SampledFrom([]string{
	"1.10", "010", "no", "null", "~", "<<", "a: b", "a #b", "it's", "x\r\ny", "::,", " -}", `\ud83d\ude00`, "\U000e0001", "\ufeffa", "生产", "\u2028\ufdd0",
}))

func genManifest(t *rapid.T) manifest {
	m := manifest{APIVersion: version}
	for i := range rapid.IntRange(1, 3).Draw(t, "instances") {
		key := apiv1.InstanceKey{ServiceKey: apiv1.ServiceKey{Namespace: "public", Group: "G", Service: "010"}, Cluster: "c", IP: "10.0.0.1", Port: uint16(i)}
		m.Instances = append(m.Instances, instance{
			InstanceKey: key, Weight: new(float64(rapid.IntRange(0, 400).Draw(t, "weight")) / 4), Enabled: new(rapid.Bool().Draw(t, "enabled")),
			Metadata: rapid.MapOfN(awkwardText, awkwardText, 1, 3).Draw(t, "metadata"),
		})
		m.Overrides = append(m.Overrides, override{key, apiv1.OverrideValues{Enabled: new(false), Until: time.Date(2200, 1, 2, 3, 4, 5, 0, time.UTC)}})
	}
	return m
}

// respell writes a JSON value as YAML, with drawn quotes and order of keys.
func respell(t *rapid.T, value any, indent string) (text string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range rapid.Permutation(slices.Sorted(maps.Keys(v))).Draw(t, "order") {
			text += "\n" + indent + respell(t, key, "") + ": " + respell(t, v[key], indent+"  ")
		}
		return text
	case []any:
		for _, item := range v {
			text += "\n" + indent + "- " + respell(t, item, indent+"  ")
		}
		return text
	case string:
		if strconv.CanBackquote(v) && !strings.ContainsFunc(v, func(r rune) bool { return !strconv.IsPrint(r) }) && rapid.Bool().Draw(t, "single") {
			return "'" + strings.ReplaceAll(v, "'", "''") + "'"
		}
		return strconv.Quote(v)
	}
	return fmt.Sprintf(rapid.SampledFrom([]string{"%v", `"%v"`}).Draw(t, "quotes"), value)
}

func printed(t *rapid.T, m manifest, format output.Format) string {
	var b strings.Builder
	if err := (output.Printer{W: &b, Format: format}).Print(m, nil); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestParse_LineEndsMarksQuotesAndKeyOrderNeverChangeTheResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := genManifest(t)
		var tree any
		if err := json.Unmarshal([]byte(printed(t, want, output.JSON)), &tree); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{printed(t, want, output.YAML), printed(t, want, output.JSON), respell(t, tree, "")} {
			text = strings.ReplaceAll(text, "\n", rapid.SampledFrom([]string{"\n", "\r\n", "\r"}).Draw(t, "line end"))
			raw := []byte(rapid.SampledFrom([]string{"", "\ufeff"}).Draw(t, "mark") + text)
			if rapid.Bool().Draw(t, "UTF-16") && !strings.Contains(text, "\ufffd") { // in UTF-16, that stands for damage
				raw, _ = binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
			}
			got, err := parse(raw)
			if got.lines = nil; err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%v, %+v from\n%s", err, got, text)
			}
		}
	})
}

func TestExport_AppliedToAnEmptiedClusterGivesTheSameBytes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, commands, nil)
		apply := func(text string) string { s.Stdin = text; s.Must("apply -f - --prune --yes"); return s.Must("export") }
		for seed := range 3 {
			raw, _ := json.Marshal(rapid.Custom(genManifest).Filter(func(m manifest) bool { return m.normalize("") == nil }).Example(seed))
			first := apply(string(raw))
			emptied := apply(head + "instances: []\noverrides: []")
			if second := apply(first); first == emptied || second != first {
				t.Errorf("seed %d: first\n%s\nsecond\n%s", seed, first, second)
			}
		}
	})
}
