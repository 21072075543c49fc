package conn

import "testing"

// numbered is a grant that holds unless it is negative.
type numbered int

func (n numbered) Holds() bool { return n >= 0 }

func TestGrants_AreBoundedAndOneRevocationCounts(t *testing.T) {
	var g grants
	for n := range numbered(maxGrants - 1) {
		g.add(n)
		g.add(n)
	}
	if !g.hold() || !g.add(numbered(-1)) || g.hold() {
		t.Error("the last grant must fit, and its revocation must count")
	}
	if g.add(numbered(maxGrants)) || !g.add(numbered(0)) {
		t.Error("a full set must refuse new grants only")
	}
}
