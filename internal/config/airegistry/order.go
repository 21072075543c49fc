package airegistry

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/semver"
)

var (
	// numbered takes up to three numbers without their leading zeros, skips further ones, and takes the suffix up to a +.
	numbered = regexp.MustCompile(`^[vV]?0*(\d+)(?:\.0*(\d+))?(?:\.0*(\d+))?(?:\.\d+)*[-._]?([^+]*)`)
	digits   = regexp.MustCompile(`[1-9]\d*|0\b`)
)

// compareVersions is a total order that agrees with SemVer. Versions of equal precedence, such as 1.2.3.9 and 1.2.3.10,
// go by all their numbers and then by their text.
func compareVersions(a, b string) int {
	byValue := func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
	return cmp.Or(semver.Compare(asSemVer(a), asSemVer(b)),
		slices.CompareFunc(digits.FindAllString(a, -1), digits.FindAllString(b, -1), byValue), cmp.Compare(a, b))
}

// asSemVer reads 1.02rc1 as v1.2.0-rc1. A version that begins with no number becomes "", which is below all others.
func asSemVer(version string) string {
	m := numbered.FindStringSubmatch(version)
	if m == nil {
		return ""
	}
	core, suffix := "v"+strings.Join([]string{m[1], cmp.Or(m[2], "0"), cmp.Or(m[3], "0")}, "."), m[4]
	if suffix == "" {
		return core
	}
	return cmp.Or(semver.Canonical(core+"-"+suffix), core+"-0")
}
