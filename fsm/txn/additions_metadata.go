package txn

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// fewestValues is how many other instances must have an unknown key before it is judged. With fewer, it may as well
// name a handful of groups with one instance each.
const fewestValues = 4

// keyUse is what a metadata key is good for.
type keyUse uint8

const (
	undecided   keyUse = iota
	selecting          // consumers may choose instances by its value
	perInstance        // its value only describes one instance
)

// hasTwin reports whether one of peers would be selected by every consumer that selects an instance with this
// metadata. A twin has the same keys, since consumers also select by absence, and differs only in
// per-instance values.
func hasTwin(m registry.Metadata, peers []*registry.Instance) bool {
	uses := make([]keyUse, len(m)) // so that each key is judged once at most
	return slices.ContainsFunc(peers, func(peer *registry.Instance) bool {
		if len(peer.Metadata) != len(m) {
			return false
		}
		for i, pair := range peer.Metadata {
			if pair.Key != m[i].Key {
				return false
			}
			if pair.Value != m[i].Value && uses[i] == undecided {
				uses[i] = useOf(pair.Key, peers)
			}
			if pair.Value != m[i].Value && uses[i] == selecting {
				return false
			}
		}
		return true
	})
}

// useOf judges a key by its values among peers: it is per-instance if hardly any two share one. Well-known names
// decide first, because the values cannot tell a timestamp from a version in a service of one or two instances.
func useOf(key string, peers []*registry.Instance) keyUse {
	switch strings.ToLower(subjectOf(key)) {
	case "version", "revision", "release", "tag", "tags", "label", "labels", "zone", "region", "env", "environment",
		"group", "lane", "gray", "canary", "shard", "partition", "tenant":
		return selecting
	case "timestamp", "time", "startup", "pid", "uuid", "instance", "pod", "podname", "host", "hostname", "ip", "ipv6", "address", "port",
		"endpoints", "urls", "params": // Dubbo's dubbo.endpoints, dubbo.metadata-service.urls and .url-params hold its ports
		return perInstance
	}
	values := make([]string, 0, len(peers))
	for _, peer := range peers {
		if value, has := peer.Metadata.Get(key); has {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	if n := len(values); n >= fewestValues && len(slices.Compact(values)) > n*3/4 {
		return perInstance
	}
	return selecting
}

// subjectOf is the last word of a key that is not "id" or "name": "pod" for k8s.pod.name, POD_ID and podName.
func subjectOf(key string) string {
	rest, word := cutLastWord(key)
	if strings.EqualFold(word, "id") || strings.EqualFold(word, "name") {
		_, word = cutLastWord(rest)
	}
	return word
}

// cutLastWord splits after the last separator, or before the last capital that follows a small letter.
func cutLastWord(s string) (rest, word string) {
	for i := len(s) - 1; i > 0; i-- {
		switch before := s[i-1]; {
		case strings.IndexByte("._-/: ", before) >= 0:
			return s[:i-1], s[i:]
		case 'a' <= before && before <= 'z' && 'A' <= s[i] && s[i] <= 'Z':
			return s[:i], s[i:]
		}
	}
	return "", s
}
