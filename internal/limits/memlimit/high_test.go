package memlimit

import (
	"testing"
	"testing/fstest"
)

func TestCgroupHigh(t *testing.T) {
	const v1 = "36 27 0:32 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n"
	for name, c := range map[string]struct {
		own, top string
		high     map[string]string // by directory below the mount
		want     uint64
	}{
		"its own":               {"0::/a/b\n", "/", map[string]string{"a/b/": "700\n", "a/": "900\n"}, 700},
		"a parent's":            {"4:memory:/x\n0::/a/b\n", "/", map[string]string{"a/b/": "max\n", "a/": "900\n", "c/": "1\n"}, 900},
		"in a cgroup namespace": {"0::/\n", "/", map[string]string{"": "500\n"}, 500},
		"a mounted subtree":     {`0::/a\x2db/c` + "\n", `/a\134x2db`, map[string]string{"c/": "300\n"}, 300},
		"another subtree":       {"0::/ab\n", "/a", map[string]string{"": "300\n"}, 0},
		"outside the namespace": {"0::/../a\n", "/", map[string]string{"": "300\n"}, 0},
		"none":                  {"0::/a\n", "/", map[string]string{"a/": "max\n"}, 0},
		"only cgroup v1":        {"4:memory:/a\n", "/", map[string]string{"": "300\n"}, 0},
	} {
		root := fstest.MapFS{
			"proc/self/cgroup":    {Data: []byte(c.own)},
			"proc/self/mountinfo": {Data: []byte(v1 + "46 36 0:42 " + c.top + " /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw\n")},
		}
		for dir, text := range c.high {
			root["sys/fs/cgroup/"+dir+"memory.high"] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := cgroupHigh(root); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
