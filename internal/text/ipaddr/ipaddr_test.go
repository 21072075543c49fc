package ipaddr

import "testing"

// Each row has the spellings of one host, the canonical one first.
var hosts = [][]string{
	{"10.0.0.1", "::ffff:10.0.0.1", "[::FFFF:a00:1]", "0:0:0:0:0:ffff:a00:1"},
	{"10.0.0.10"},
	{"fd00::5", "[fd00::5]", "[fd00:0:0:0:0:0:0:5]", "FD00:0000::0005", "fd00:0:0:0:0:0:0:5%eth0"},
	{"fd00::5:8080"},
	{"fe80::1"},
	{"fe80::1%eth0", "[FE80:0::1%eth0]"},
	{"fe80::1%ETH0"},
	{"fe80::1%eth1"},
	{"db.example.com", "DB.Example.com"},
	{"[fd00::5]:8080"},
	{"[fd00::5"},
	{"[10.0.0.1]"},
	{"10.0.0.1:80"},
	{"%HOST%"},
	{""},
}

func TestSameAndCanonical_AgreeOnEachPair(t *testing.T) {
	for i, row := range hosts {
		for _, a := range row {
			if got := Canonical(a); got != row[0] {
				t.Errorf("Canonical(%q) = %q, want %q", a, got, row[0])
			}
			for j, other := range hosts {
				for _, b := range other {
					if got := Same(a, b); got != (i == j) {
						t.Errorf("Same(%q, %q) = %v", a, b, got)
					}
				}
			}
		}
	}
}

func TestSame_AllocatesNothingForAddresses(t *testing.T) {
	n := testing.AllocsPerRun(10, func() {
		Same("10.0.0.1", "10.0.0.2")
		Same("10.0.0.1", "db.example.com")
		Same("10.0.0.1", "[fd00:0:0:0:0:0:0:5]")
		Canonical("10.0.0.1")
	})
	if n != 0 {
		t.Errorf("%v allocations", n)
	}
}
