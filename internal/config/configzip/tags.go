package configzip

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Aliases can repeat a huge list for each item, so only its beginning is looked at.
const maxTagsSeen, maxTagBytes, maxTagsNamed = 32, 2048, 5

// FitTags returns those of some comma-separated tags that a configuration can have. Unless that is all of them,
// note names the others.
func FitTags(tags string) (kept, note string) {
	if len(tags) <= maxTagBytes && validTags(tags) {
		return tags, ""
	}
	return fit(strings.SplitN(tags[:min(len(tags), maxTagBytes)], ",", maxTagsSeen))
}

// tagsOf is FitTags for a text or a list in the metadata.
func tagsOf(node *yaml.Node) (kept, note string) {
	switch {
	case node == nil || node.Tag == "!!null":
		return "", ""
	case node.Kind == yaml.ScalarNode:
		return FitTags(node.Value)
	case node.Kind != yaml.SequenceNode:
		return "", "its configTags are left out: they must be a text or a list"
	}
	var tags []string
	for _, item := range node.Content[:min(len(node.Content), maxTagsSeen)] {
		if item.Alias != nil {
			item = item.Alias
		}
		if item.Kind != yaml.ScalarNode {
			tags = append(tags, nestedTag)
		} else if item.Tag != "!!null" {
			tags = append(tags, strings.SplitN(item.Value[:min(len(item.Value), maxTagBytes)], ",", maxTagsSeen)...)
		}
	}
	return fit(tags[:min(len(tags), maxTagsSeen)])
}

// nestedTag stands for a list or a mapping among the tags. Its comma keeps it from being taken.
const nestedTag = "[..., ...]"

func fit(tags []string) (kept, note string) {
	var taken, dropped []string
	for _, tag := range tags {
		switch {
		case tag == "" || slices.Contains(taken, tag):
		case !strings.Contains(tag, ",") && validTags(strings.Join(append(taken, tag), ",")):
			taken = append(taken, tag)
		case len(dropped) < maxTagsNamed:
			dropped = append(dropped, fmt.Sprintf("%.32q", tag))
		case len(dropped) == maxTagsNamed:
			dropped = append(dropped, "and more")
		}
	}
	if len(dropped) > 0 {
		note = "a configuration has at most 5 tags of 64 characters, so these are left out: " + strings.Join(dropped, ", ")
	}
	return strings.Join(taken, ","), note
}

func validTags(tags string) bool {
	op := (&Item{Group: "any", DataID: "any", Content: "any", Tags: tags}).Op("", nil)
	return op.Validate() == nil
}
