package certs

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// joinerFolders returns a folder for each of the nodes that lacks one. Each is made from those of the members, and
// joins their cluster without ever founding one. If no node has a folder, their secret is unknown and there are none.
func joinerFolders(dir pki.Dir, nodes []string) (map[string]folder, error) {
	members, err := nodesWithFolder(dir)
	if err != nil {
		return nil, err
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return slices.Contains(members, node) })
	if len(members) == 0 || len(nodes) == 0 {
		return nil, nil
	}
	if err := checkFolderNames(slices.Concat(members, nodes)); err != nil {
		return nil, err
	}
	joiners := map[string]folder{}
	for _, node := range nodes {
		if joiners[node], err = joinerFolder(dir, node, members); err != nil {
			return nil, fmt.Errorf("settings of %s: %w", node, err)
		}
	}
	return joiners, nil
}

func joinerFolder(dir pki.Dir, node string, members []string) (folder, error) {
	files, err := readFolder(folderPath(dir, members[0]))
	if err != nil {
		return nil, err
	}
	var peers []string
	for _, member := range members {
		other, err := readFolder(folderPath(dir, member))
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(other[secretFile], files[secretFile]) {
			return nil, fmt.Errorf("%s and %s differ in their %s: put the cluster's present secret into both",
				folderPath(dir, members[0]), folderPath(dir, member), secretFile)
		}
		advertised := parseSettings(other[settingsFile]).get("ROLLCALL_ADVERTISE")
		peers = append(peers, cmp.Or(advertised, peerAddress(member)))
	}
	own := parseSettings(files[settingsFile])
	own.remove("ROLLCALL_NODE_ID")
	own.set("ROLLCALL_ADVERTISE", peerAddress(node))
	own.set("ROLLCALL_BOOTSTRAP_EXPECT", "0")
	own.set("ROLLCALL_JOIN", strings.Join(peers, ","))
	files[settingsFile] = []byte(own.text())
	return files, nil
}

// sharedNames are those in the certificates of all members, such as a load balancer's, but for the members' own.
func sharedNames(dir pki.Dir) (shared []string, err error) {
	members, err := nodesWithFolder(dir)
	if err != nil {
		return nil, err
	}
	for i, member := range members {
		certs, err := pki.Read(dir.Cert(member))
		if err != nil {
			return nil, err
		}
		names := pki.Names(certs[0])
		if i == 0 {
			shared = slices.Clone(names)
		}
		shared = slices.DeleteFunc(shared, func(name string) bool {
			return strings.EqualFold(name, member) || !slices.Contains(names, name)
		})
	}
	return shared, nil
}

// writeJoiners creates their folders, and adds them to every join list. Otherwise a member that is installed again on an
// empty disk could found a second cluster.
func writeJoiners(dir pki.Dir, joiners map[string]folder) error {
	if len(joiners) == 0 {
		return nil
	}
	nodes := slices.Sorted(maps.Keys(joiners))
	members, err := nodesWithFolder(dir)
	if err != nil {
		return err
	}
	// The members come first: once a joiner has its folder, a repeated command takes it for a member.
	for _, member := range members {
		path := filepath.Join(folderPath(dir, member), settingsFile)
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := atomicfile.WriteBytes(path, 0o600, withPeers(text, nodes)); err != nil {
			return err
		}
	}
	for node, files := range joiners {
		files[settingsFile] = withPeers(files[settingsFile], nodes)
		if err := files.create(folderPath(dir, node)); err != nil {
			return err
		}
	}
	return nil
}

// withPeers returns the settings with the nodes in their join list.
func withPeers(text []byte, nodes []string) []byte {
	s := parseSettings(text)
	peers := strings.FieldsFunc(s.get("ROLLCALL_JOIN"), func(r rune) bool { return r == ',' || r == ' ' })
	for _, node := range nodes {
		if !slices.Contains(peers, peerAddress(node)) {
			peers = append(peers, peerAddress(node))
		}
	}
	s.set("ROLLCALL_JOIN", strings.Join(peers, ","))
	return []byte(s.text())
}
