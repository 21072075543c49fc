package configzip

import (
	"cmp"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configsyntax"
)

// signsPerItem bounds the signs that can start a YAML node, and so the memory of parsing. An item
// needs six, and its texts may have some.
const signsPerItem = 32

// describeV1 gives items their attributes from lines `GROUP.DATAID.app=NAME` and from their names.
func describeV1(items []Item, metadata string) error {
	byKey := make(map[string]*Item, len(items))
	for i := range items {
		item := &items[i]
		item.Omitted, byKey[appKey(item.Group, item.DataID)] = config.FieldAppName|config.FieldDesc, item
		if item.Type = config.TypeOfName(item.DataID); item.Type == "" {
			item.Omitted |= config.FieldType
		}
	}
	for line := range strings.FieldsFuncSeq(metadata, func(r rune) bool { return r == '\r' || r == '\n' }) {
		key, app, _ := strings.Cut(line, "=")
		if app == "" {
			return fmt.Errorf("%w: each line of %s must be GROUP.DATAID.app=NAME", ErrMetadata, metadataV1)
		}
		if item := byKey[key]; item != nil {
			item.AppName, item.Omitted = app, item.Omitted&^config.FieldAppName
		}
	}
	return nil
}

// parseV2 returns the items that the metadata lists, without contents. It reads nodes rather than
// values, so `007` and `yes` stay texts and no alias is expanded.
func parseV2(metadata string, limits Limits) ([]Item, error) {
	signs := 0
	for _, sign := range []string{":", ",", "[", "{", "?", "- ", "-\t", "-\n", "-\r"} {
		signs += strings.Count(metadata, sign)
	}
	errMany := fmt.Errorf("%w: %s is longer than %d configurations need", ErrTooLarge, metadataV2, limits.Items)
	if signs > signsPerItem*(limits.Items+1) {
		return nil, errMany
	}
	if limits.Within == nil {
		return listedItems(metadata, limits.Items, errMany)
	}
	var items []Item
	err := limits.Within(configsyntax.YAMLCost(metadata), func() (err error) {
		items, err = listedItems(metadata, limits.Items, errMany)
		return err
	})
	return items, err
}

func listedItems(metadata string, most int, errMany error) ([]Item, error) {
	var document yaml.Node
	if yaml.Unmarshal([]byte(metadata), &document) != nil || len(document.Content) != 1 {
		return nil, fmt.Errorf("%w: %s is not YAML", ErrMetadata, metadataV2)
	}
	list := member(document.Content[0], "metadata")
	switch {
	case list == nil || list.Kind != yaml.SequenceNode || len(list.Content) == 0:
		return nil, fmt.Errorf("%w: %s lists no configuration under `metadata`", ErrMetadata, metadataV2)
	case len(list.Content) > most:
		return nil, errMany
	}
	items := make([]Item, len(list.Content))
	for i, node := range list.Content {
		var complete bool
		if items[i], complete = itemOfNode(node); !complete {
			return nil, fmt.Errorf("%w: the item at line %d of %s needs dataId, group and type", ErrMetadata, node.Line, metadataV2)
		}
	}
	return items, nil
}

func itemOfNode(node *yaml.Node) (item Item, complete bool) {
	text := func(key string, field config.Fields) string {
		value := member(node, key)
		if value == nil || value.Kind != yaml.ScalarNode || value.Tag == "!!null" {
			item.Omitted |= field
			return ""
		}
		return value.Value
	}
	item.Group, item.DataID = text("group", 0), text("dataId", 0)
	item.AppName, item.Desc = text("appName", config.FieldAppName), text("desc", config.FieldDesc)
	word := strings.TrimSpace(text("type", 0))
	item.Type = cmp.Or(config.TypeOfWord(word), config.TypeText)
	// Longer names are invalid anyway, and aliases could repeat a huge one.
	named := func(name string) bool { return len(name) <= 4*config.MaxDataID && strings.TrimSpace(name) != "" }
	return item, named(item.Group) && named(item.DataID) && word != ""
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
		b = appendScalar(b, "  dataId: ", item.DataID)
		if item.Desc != "" {
			b = appendScalar(b, "  desc: ", item.Desc)
		}
		b = appendScalar(b, "  group: ", item.Group)
		b = appendScalar(b, "  type: ", cmp.Or(item.Type, config.TypeText))
	}
	return string(b)
}
