package arch

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

const englishGuide, chineseGuide = "docs/guide/", "docs/zh/"

// codeDifferences compares the code of a page with that of its translation. Blocks must be equal and in the same order.
// Inline code may move or repeat, because a translation builds its sentences differently.
func codeDifferences(english, chinese string) (bad []string) {
	want, got := fence.FindAllString(english, -1), fence.FindAllString(chinese, -1)
	if len(want) != len(got) {
		return []string{fmt.Sprintf("has %d code blocks, the English page %d", len(got), len(want))}
	}
	for i := range want {
		if want[i] != got[i] {
			bad = append(bad, fmt.Sprintf("has\n%s\nwhere the English page has\n%s", got[i], want[i]))
		}
	}
	want, got = spans(prose(english)), spans(prose(chinese))
	for _, span := range slices.Concat(want, got) {
		switch {
		case !slices.Contains(got, span):
			bad = append(bad, fmt.Sprintf("lacks `%s`", span))
		case !slices.Contains(want, span):
			bad = append(bad, fmt.Sprintf("adds `%s`", span))
		}
	}
	return bad
}

// translationFaults returns a line for each way in which the two guides among the pages disagree.
func translationFaults(pages map[string]string) (bad []string, compared int) {
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		folder, name := path.Split(page)
		english, chinese := pages[englishGuide+name], pages[chineseGuide+name]
		switch {
		case folder == englishGuide && chinese == "":
			bad = append(bad, page+" has no translation in "+chineseGuide)
		case folder != chineseGuide || name == "README.md":
		case english == "":
			bad = append(bad, page+" has no original in "+englishGuide)
		default:
			compared++
			if notice := "本页由模型翻译自[英文原文](../guide/" + name + ")"; !strings.Contains(chinese, notice) {
				bad = append(bad, page+" does not say that it is model-translated: "+notice)
			}
			for _, line := range codeDifferences(english, chinese) {
				bad = append(bad, page+" "+line)
			}
		}
	}
	return bad, compared
}

func TestGuide_BothLanguagesHaveTheSameCommands(t *testing.T) {
	bad, compared := translationFaults(currentPages(t))
	for _, line := range bad {
		t.Error(line)
	}
	if compared < 12 {
		t.Errorf("only %d pages were compared: has the guide moved?", compared)
	}
}

func TestGuide_PlantedDifferencesAreFound(t *testing.T) {
	const block = "1. x\n\n   ```sh\n   rollcall drain --wait\n   ```\n"
	const inline = "`--dev`：`rollcall serve`\n"
	pages := map[string]string{"docs/zh/README.md": "x", "docs/guide/e.md": "x", "docs/zh/f.md": "x", "docs/guide/g.md": "x", "docs/zh/g.md": "x"}
	for name, chinese := range map[string]string{
		"a.md": inline + block,
		"b.md": inline + strings.Replace(block, "--wait", "--all", 1),
		"c.md": inline,
		"d.md": strings.Replace(inline, "serve", "demo", 1) + block,
	} {
		pages[englishGuide+name] = "`rollcall\nserve` takes `--dev`.\n" + block
		pages[chineseGuide+name] = "> 本页由模型翻译自[英文原文](../guide/" + name + ")。\n" + chinese
	}
	bad, _ := translationFaults(pages)
	wantReports(t, bad, "e.md has no translation", "drain --all", "c.md has 0 code blocks", "lacks `rollcall serve`", "adds `rollcall demo`",
		"f.md has no original", "g.md does not say")
}
