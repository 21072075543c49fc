package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/raftnode/identity"
)

// A node that is given another directory starts empty. So a setting that can mean two directories is refused.

var (
	// notText matches what YAML reads as a number, or as a boolean with another spelling.
	notText      = regexp.MustCompile(`^(True|TRUE|False|FALSE|[-+]?(?i:0[box][\da-f_]+|(\d[\d_]*\.?|\.\d)[\d_]*(e[-+]?\d+)?|\.inf|\.nan))$`)
	plainInteger = regexp.MustCompile(`^(0|-?[1-9]\d*)$`)
	// emptyDocument matches a file whose first YAML document has only comments.
	emptyDocument = regexp.MustCompile(`\A(\s|[#%].*\n)*---(\s|#.*\n)*(---|\.\.\.)`)
)

func isName(s setting) bool { return s.key == "data-dir" || s.key == "node-id" }

func isListAsName(s setting) bool {
	_, isList := s.value.Items()
	return isList && isName(s)
}

// isAmbiguousName is true for a directory such as 2026.10, which is 2026.1 as a number, and for an id such as 010, which is 8.
func isAmbiguousName(s setting) bool {
	return isName(s) && s.value.Unquoted() && notText.MatchString(s.text) && !plainInteger.MatchString(s.text)
}

// checkDataDir refuses a directory without a node if another reading of the setting names one with a node.
func checkDataDir(f *pflag.Flag, file settingsFile) error {
	dir := f.Value.String()
	if holdsNode(dir) {
		return nil
	}
	if expanded, _ := input.ExpandPath(dir); expanded != "" && holdsNode(expanded) {
		return fmt.Errorf("--data-dir: %q exists under exactly this name, but the node is in %q: write that path", dir, expanded)
	}
	fromFile := strings.HasPrefix(sourceOf(f), file.path+": ")
	if other := asYAMLValue(dir); fromFile && holdsNode(other) {
		return fmt.Errorf("%s: data-dir: there is no node in %q, but there is one in %q, which is how YAML can read that name: "+
			"write ./%s, or ./%s for a new node", sourceOf(f), dir, other, other, dir)
	}
	if fromFile && emptyDocument.Match(file.text) && holdsNode(f.DefValue) {
		return fmt.Errorf("%s: data-dir follows an empty YAML document, and the node is in the default %q, not in %q: "+
			"name the directory that you mean, and remove the first ---", sourceOf(f), f.DefValue, dir)
	}
	return nil
}

// asYAMLValue is the name that results if a directory's is read as a number or a boolean. Otherwise it is the same name.
// Somebody who is told to put 2026.10 in quotes may not know that the node has been using 2026.1.
func asYAMLValue(dir string) string {
	digits := strings.ReplaceAll(dir, "_", "")
	if !notText.MatchString(digits) {
		return dir
	}
	if integer, err := strconv.ParseInt(digits, 0, 64); err == nil {
		return fmt.Sprint(integer)
	}
	if number, err := strconv.ParseFloat(digits, 64); err == nil {
		return fmt.Sprint(number)
	}
	return strings.ToLower(dir)
}

// holdsNode also counts a directory whose identity is damaged.
func holdsNode(dir string) bool {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return false
	}
	_, found, err := identity.Load(dir)
	return found || err != nil
}
