package configzip

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
)

// signsPerItem bounds the signs that can start a YAML node, and so the memory of parsing. An item
// needs six, and its texts may have some.
const signsPerItem = 32

// Listed is an item as the metadata has it, without a content.
type Listed struct {
	Item
	// garbledAt is the item's line if it has bytes that are not UTF-8.
	garbledAt int
	// unnamedAt is the item's line if it lacks its dataId or its group.
	unnamedAt int
	// Note, unless empty, names the tags that were left out.
	Note string
}

// Check reports whether the names or the attributes cannot be stored as they were written, and why.
func (l Listed) Check() (why Ignored, bad bool) {
	if l.unnamedAt > 0 {
		return Ignored{Name: fmt.Sprintf("%s, line %d", metadataV2, l.unnamedAt), Reason: Unnamed, Line: l.unnamedAt}, true
	}
	if l.garbledAt > 0 {
		return Ignored{Name: l.Name(), Reason: MetadataNotUTF8, Line: l.garbledAt}, true
	}
	l.Content = "any"
	return l.Item.check()
}

// decode repairs the bytes of metadata, and reports whether that was needed.
func decode(name, raw string, limits Limits) (text string, garbled bool, err error) {
	if isUTF16(raw) {
		return "", false, fmt.Errorf("%w: %s is UTF-16: convert it with iconv -f UTF-16 -t UTF-8", ErrMetadata, name)
	}
	text, err = repair(raw, limits)
	return strings.TrimPrefix(text, "\ufeff"), text != raw, err
}

// parseV1 lists the entries, with attributes from lines `GROUP.DATAID.app=NAME` and from their names.
func parseV1(entries []entry, raw string, limits Limits) ([]Listed, error) {
	items := make([]Listed, 0, len(entries))
	for _, e := range entries {
		if group, dataID, ok := e.names(); ok && !isLitter(e.name) {
			items = append(items, Listed{Item: Item{Group: group, DataID: dataID}})
		}
	}
	return items, Describe(items, raw, limits)
}

// Describe gives named items their attributes from an OlderMetadataFile, which does not list all of them.
func Describe(items []Listed, raw string, limits Limits) error {
	metadata, garbled, err := decode(metadataV1, raw, limits)
	if err != nil {
		return err
	}
	byKey := make(map[string]*Listed, len(items))
	for i := range items {
		item := &items[i]
		item.Omitted = config.FieldAppName | config.FieldDesc
		item.followName()
		byKey[appKey(item.Group, item.DataID)] = item
	}
	number := 0
	for line := range strings.Lines(metadata) {
		number++
		for part := range strings.FieldsFuncSeq(line, func(r rune) bool { return r == '\r' || r == '\n' }) {
			key, app, _ := strings.Cut(part, "=")
			if app == "" {
				return fmt.Errorf("%w: line %d of %s must be GROUP.DATAID.app=NAME", ErrMetadata, number, metadataV1)
			}
			if item := byKey[key]; item != nil {
				if item.AppName, item.Omitted = app, item.Omitted&^config.FieldAppName; garbled && wasRepaired(app) {
					item.garbledAt = number
				}
			}
		}
	}
	return nil
}

// ParseMetadata returns the items that a MetadataFile lists. It reads nodes rather than values, so `007`
// and `yes` stay texts and no alias is expanded.
func ParseMetadata(raw string, limits Limits) ([]Listed, error) {
	metadata, garbled, err := decode(metadataV2, raw, limits)
	if err != nil {
		return nil, err
	}
	signs := 0
	for _, sign := range []string{":", ",", "[", "{", "?", "- ", "-\t", "-\n", "-\r"} {
		signs += strings.Count(metadata, sign)
	}
	if signs > signsPerItem*(limits.Items+1) {
		return nil, errLongMetadata(limits)
	}
	if limits.Within == nil {
		return listedItems(metadata, garbled, limits)
	}
	var items []Listed
	err = limits.Within(configsyntax.YAMLCost(metadata), func() (err error) {
		items, err = listedItems(metadata, garbled, limits)
		return err
	})
	return items, err
}

func errLongMetadata(limits Limits) error {
	return fmt.Errorf("%w: %s is longer than %d configurations need", ErrTooLarge, metadataV2, limits.Items)
}

func listedItems(metadata string, garbled bool, limits Limits) ([]Listed, error) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(metadata), &document); err != nil {
		return nil, notYAML(metadata, err)
	}
	var list *yaml.Node
	if len(document.Content) == 1 {
		list = member(document.Content[0], "metadata")
	}
	switch {
	case list == nil || list.Kind != yaml.SequenceNode || len(list.Content) == 0:
		return nil, fmt.Errorf("%w: %s lists no configuration under `metadata`", ErrMetadata, metadataV2)
	case len(list.Content) > limits.Items:
		return nil, errLongMetadata(limits)
	}
	items := make([]Listed, len(list.Content))
	for i, node := range list.Content {
		item, lacks := itemOfNode(node, limits)
		if lacks != "" && limits.SkipBad {
			items[i].unnamedAt = node.Line
			continue
		} else if lacks != "" {
			return nil, fmt.Errorf("%w: the item at line %d of %s needs %s", ErrMetadata, node.Line, metadataV2, lacks)
		}
		item.Tags, items[i].Note = tagsOf(member(node, "configTags"))
		if items[i].Item = item; garbled && wasRepaired(item.Group, item.DataID, item.AppName, item.Desc, item.Tags) {
			items[i].garbledAt = node.Line
		}
	}
	return items, nil
}

func notYAML(metadata string, err error) error {
	bad, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return fmt.Errorf("%w: %s is not YAML", ErrMetadata, metadataV2)
	}
	line := bad.Mark.Line
	if line == 0 { // a character that YAML forbids
		line = 1 + strings.Count(metadata[:min(bad.Mark.Index, len(metadata))], "\n")
	}
	return fmt.Errorf("%w: %s is not YAML at line %d: %.200s", ErrMetadata, metadataV2, line, configsyntax.YAMLProblem(bad.Message))
}

func itemOfNode(node *yaml.Node, limits Limits) (item Item, lacks string) {
	text := func(key string) (string, bool) {
		value := member(node, key)
		if value == nil || value.Kind != yaml.ScalarNode || value.Tag == "!!null" {
			return "", false
		}
		return value.Value, true
	}
	var given bool
	item.Group, _ = text("group")
	item.DataID, _ = text("dataId")
	if item.AppName, given = text("appName"); !given {
		item.Omitted |= config.FieldAppName
	}
	if item.Desc, given = text("desc"); !given {
		item.Omitted |= config.FieldDesc
	}
	// Longer names are invalid anyway, and aliases could repeat a huge one.
	named := func(name string) bool { return len(name) <= 4*config.MaxDataID && strings.TrimSpace(name) != "" }
	if !named(item.Group) || !named(item.DataID) {
		return item, "dataId and group"
	}
	word, given := text("type")
	switch word = strings.TrimSpace(word); {
	case word != "":
		item.Type = cmp.Or(config.TypeOfWord(word), config.TypeText)
	case given && !limits.SkipBad: // as in Nacos
		return item, "a type that is not blank"
	default:
		item.followName()
	}
	return item, ""
}

// member is the value of a key in a mapping, nil if there is none.
func member(mapping *yaml.Node, key string) *yaml.Node {
	for i := 0; mapping.Kind == yaml.MappingNode && i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return cmp.Or(mapping.Content[i+1].Alias, mapping.Content[i+1])
		}
	}
	return nil
}

var oneLine = strings.NewReplacer("\r", " ", "\n", " ")

func formatV1(items []Item) string {
	var b strings.Builder
	for _, item := range items {
		if strings.TrimSpace(item.AppName) != "" {
			b.WriteString(appKey(item.Group, item.DataID) + "=" + oneLine.Replace(item.AppName) + "\r\n")
		}
	}
	return b.String()
}

func formatV2(items []Item) string {
	if len(items) == 0 {
		return "metadata: []\n"
	}
	b := []byte("metadata:\n")
	for _, item := range items {
		b = appendScalar(b, "- appName: ", item.AppName)
		if item.Tags != "" {
			b = appendScalar(b, "  configTags: ", item.Tags)
		}
		b = appendScalar(b, "  dataId: ", item.DataID)
		if item.Desc != "" {
			b = appendScalar(b, "  desc: ", item.Desc)
		}
		b = appendScalar(b, "  group: ", item.Group)
		b = appendScalar(b, "  type: ", cmp.Or(item.Type, config.TypeText))
	}
	return string(b)
}
