package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestVersion_IsThatOfTheFileUnlessTheLinkerSetsOne(t *testing.T) {
	// The form that scripts/release.sh accepts.
	if !regexp.MustCompile(`^\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?\n$`).MatchString(strings.ReplaceAll(release, "\r", "")) {
		t.Fatalf("VERSION holds %q, want one line such as 1.2.3 or 1.2.3-rc.1", release)
	}
	defer func(linked string) { version = linked }(version)
	for linked, want := range map[string]string{"": strings.TrimSpace(release), "7.8.9": "7.8.9"} {
		if version = linked; buildVersion() != want {
			t.Errorf("linked with %q: version %q, want %q", linked, buildVersion(), want)
		}
	}
}

func TestVersion_FilesThatRepeatItAgree(t *testing.T) {
	want := strings.TrimSpace(release)
	for _, c := range []struct{ file, firstMatch string }{
		{"CHANGELOG.md", `^## (\d\S*)`},
		{"docs/upgrading.md", `^\| (\d+\.\d\S*) \|`},
		{"deploy/kubernetes/chart/Chart.yaml", `^version: (\S+)`},
		{"deploy/kubernetes/chart/Chart.yaml", `^appVersion: "(\S+)"`},
		{"deploy/kubernetes/rollcall.yaml", `^ +image: rollcall:(\S+)`},
	} {
		text, err := os.ReadFile("../../" + c.file)
		if err != nil {
			t.Fatal(err)
		}
		if m := regexp.MustCompile("(?m)" + c.firstMatch).FindSubmatch(text); m == nil {
			t.Errorf("%s has no line like %s", c.file, c.firstMatch)
		} else if string(m[1]) != want {
			t.Errorf("%s has %q, but cmd/rollcall/VERSION says %s", c.file, m[0], want)
		}
	}
}

func TestVersion_TheCheckedReleasesAreInTheTableAndEndWithTheBaseline(t *testing.T) {
	read := func(file string) string {
		text, err := os.ReadFile("../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(text))
	}
	var version, commit, level string
	for line := range strings.Lines(read(".ci/releases")) {
		if _, err := fmt.Sscan(line, &version, &commit, &level); err != nil {
			t.Fatalf(".ci/releases: %q: %v", line, err)
		}
		row := fmt.Sprintf("\\| %s \\| `%.7s[0-9a-f]*` \\| %s \\|", regexp.QuoteMeta(version), commit, level)
		if !regexp.MustCompile(row).MatchString(read("docs/upgrading.md")) {
			t.Errorf("docs/upgrading.md has no row like %s", row)
		}
	}
	if baseline := read(".ci/baseline"); baseline != commit {
		t.Errorf(".ci/baseline is %s, but .ci/releases ends with %s", baseline, commit)
	}
}
