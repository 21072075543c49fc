package diagnostics

import "regexp"

var clusterInRefusal = regexp.MustCompile(`node \S+ is of cluster (\w+)(?:, node \S+ of cluster (\w+))?`)

// clustersIn is the PeerProbe.Clusters of a refused handshake, which the peers' protocol carries only as a text.
func clustersIn(refusal string) []string {
	m := clusterInRefusal.FindStringSubmatch(refusal)
	switch {
	case m == nil:
		return nil
	case m[2] == "":
		return m[1:2]
	}
	return m[1:]
}
