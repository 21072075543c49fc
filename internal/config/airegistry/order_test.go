package airegistry

import (
	"cmp"
	"strings"
	"testing"
)

func TestCompareVersions_IsATotalOrder(t *testing.T) {
	ascending := strings.Fields(`dev latest r9 r10 0.9 1.0.0-a_b 1.0.0-2 1.0.0-10 1.0.0-alpha 1.0.0-alpha.1 1.0.0-alpha.beta 1.0.0-beta.2 1.0.0-beta.11
		1.0.0-rc.1+z 1.0.0-rc10 1.0rc2 1 1.0 1.0.0 1.0.0+b-1 1.2.3 1.2.3.9 1.2.3.10 v1.9 1.10-rc1 1.10 2.0.0 2026.2.1 2026.03.01 99999999999999999999.0.0`)
	for i, a := range ascending {
		for j, b := range ascending {
			if got := compareVersions(a, b); got != cmp.Compare(i, j) {
				t.Errorf("%s against %s: %d", a, b, got)
			}
		}
	}
}
