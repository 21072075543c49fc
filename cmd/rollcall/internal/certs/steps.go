package certs

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/internal/security/pki"
)

// foundingSteps say what init has written, and how to go on.
func foundingSteps(dir pki.Dir, nodes []string) []string {
	folders := folderPath(dir, "NODE")
	steps := []string{
		fmt.Sprintf("Each folder %s has that node's settings and certificate, the cluster secret and the first password of admin.", folders),
		fmt.Sprintf("For a new cluster, install each folder as %s on its own node, start the nodes, and log in:", installed),
		fmt.Sprintf("  rollcall login prod --addr %s --ca-file %s --user admin < %s",
			strings.Join(nodes, ","), dir.CA(), filepath.Join(string(dir), passwordFile)),
		fmt.Sprintf("For a cluster that already runs, install only %s there: a node cannot rejoin with the new secret.", filepath.Join(folders, "*.pem")),
		fmt.Sprintf("Keep %s for renewals, and keep %s off the nodes.", dir, dir.Key("ca")),
	}
	if len(nodes) < 3 {
		steps = append(steps, "Warning: a cluster of fewer than three nodes takes no writes while one is down.")
	}
	return steps
}

// renewalSteps name only the certificate's files for a member, which may have another secret than its folder.
func renewalSteps(dir pki.Dir, nodes []string, joiners map[string]folder) []string {
	var steps []string
	for _, node := range nodes {
		path := folderPath(dir, node)
		switch {
		case joiners[node] != nil:
			steps = append(steps, fmt.Sprintf("%s joins the cluster of the other folders: install %s as its %s, and start it.", node, path, installed))
			steps = append(steps, fmt.Sprintf("It is now in ROLLCALL_JOIN of every %s. If it was a mistake, remove it there, and delete its folder, certificate and key.", settingsFile))
		case hasFolder(dir, node):
			steps = append(steps, fmt.Sprintf("Install %s in %s on %s.", filepath.Join(path, "*.pem"), installed, node))
		default:
			steps = append(steps, fmt.Sprintf("Copy %s and %s to the files that the settings of %s name, and keep their owner, group and mode.", dir.Cert(node), dir.Key(node), node))
		}
	}
	if len(joiners) < len(nodes) {
		steps = append(steps, "A node that gets these files as systemd's credentials needs a restart, one node at a time. Check with rollcall doctor.")
	}
	return steps
}
