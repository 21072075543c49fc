package certs

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// The files of a node's folder, which is installed as /etc/rollcall/node.
const (
	settingsFile = "node.env"
	systemdFile  = "systemd.env"
	secretFile   = "cluster-secret"
	passwordFile = "admin-password"
	certFile     = "tls-cert.pem"
	keyFile      = "tls-key.pem"
	caFile       = "ca.pem"
)

const (
	// installed is where deploy/systemd/rollcall.service expects a node's folder.
	installed = "/etc/rollcall/node"
	// credentials begins the paths under which that unit shows the node the folder's files.
	credentials = "/run/credentials/rollcall.service/node_"
)

// folder holds the content of each file by its name.
type folder map[string][]byte

func folderPath(dir pki.Dir, node string) string { return filepath.Join(string(dir), node) }

// checkFolderNames refuses nodes whose folders would be the same, or have the name of a file.
// Some file systems ignore case, as DNS does.
func checkFolderNames(nodes []string) error {
	seen := map[string]bool{}
	for _, node := range nodes {
		name := strings.ToLower(node)
		if seen[name] {
			return fmt.Errorf("--nodes names %s twice: each node needs a host of its own", node)
		}
		if name == passwordFile || strings.HasSuffix(name, ".pem") {
			return fmt.Errorf("node %q: must be a host name or an IPv4 address, other than %s and *.pem", node, passwordFile)
		}
		seen[name] = true
	}
	return nil
}

// writeFounders gives each node a folder with which they form a new cluster together.
func writeFounders(dir pki.Dir, nodes []string) error {
	password := []byte(rand.Text() + "\n")
	if err := atomicfile.WriteBytes(filepath.Join(string(dir), passwordFile), 0o600, password); err != nil {
		return err
	}
	var peers []string
	for _, node := range nodes {
		peers = append(peers, peerAddress(node))
	}
	files := folder{
		secretFile:   []byte(rand.Text() + rand.Text() + "\n"),
		passwordFile: password,
		systemdFile:  []byte("# The unit reads this after " + settingsFile + ". Its user gets the files as credentials.\n" + fileSettings(credentials)),
	}
	for _, node := range nodes {
		var own settings
		own.set("ROLLCALL_ADVERTISE", peerAddress(node))
		own.set("ROLLCALL_BOOTSTRAP_EXPECT", strconv.Itoa(len(nodes)))
		own.set("ROLLCALL_JOIN", strings.Join(peers, ","))
		own.set("ROLLCALL_TLS_REQUIRED", "true")
		files[settingsFile] = []byte(own.text() + fileSettings(""))
		if err := files.create(folderPath(dir, node)); err != nil {
			return err
		}
	}
	return nil
}

func peerAddress(node string) string { return net.JoinHostPort(node, "7848") }

func fileSettings(prefix string) string {
	var s settings
	s.set("ROLLCALL_CLUSTER_SECRET_FILE", prefix+secretFile)
	s.set("ROLLCALL_HTTP_TLS_CERT_FILE", prefix+certFile)
	s.set("ROLLCALL_HTTP_TLS_KEY_FILE", prefix+keyFile)
	s.set("ROLLCALL_AUTH_ADMIN_PASSWORD_FILE", prefix+passwordFile)
	return s.text()
}

// nodesWithFolder leaves out the nodes that have only a certificate, as in a directory of 1.4.0.
func nodesWithFolder(dir pki.Dir) ([]string, error) {
	nodes, err := dir.Nodes()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return slices.DeleteFunc(nodes, func(node string) bool { return !hasFolder(dir, node) }), err
}

func hasFolder(dir pki.Dir, node string) bool {
	_, err := os.Stat(filepath.Join(folderPath(dir, node), settingsFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// readFolder reads what all nodes share, including a second secret during its rotation.
func readFolder(path string) (folder, error) {
	files := folder{}
	for _, name := range []string{settingsFile, systemdFile, secretFile, secretFile + ".alt", passwordFile} {
		content, err := os.ReadFile(filepath.Join(path, name))
		optional := name != settingsFile && name != secretFile
		if optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		files[name] = content
	}
	return files, nil
}

// create writes the settings last, because a folder counts only once it has them.
func (f folder) create(path string) error {
	// Tools that copy the folder keep its mode, and a node's user must be able to enter it.
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	for name, content := range f {
		if name == settingsFile {
			continue
		}
		if err := atomicfile.WriteBytes(filepath.Join(path, name), 0o600, content); err != nil {
			return err
		}
	}
	return atomicfile.WriteBytes(filepath.Join(path, settingsFile), 0o600, f[settingsFile])
}

// copyCertificates brings the certificate, the key and the trusted CAs in each node's folder up to date.
func copyCertificates(dir pki.Dir) error {
	nodes, err := nodesWithFolder(dir)
	if err != nil {
		return err
	}
	for _, node := range nodes {
		for name, source := range map[string]string{certFile: dir.Cert(node), keyFile: dir.Key(node), caFile: dir.CA()} {
			if err := copyFile(source, filepath.Join(folderPath(dir, node), name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyFile keeps the mode.
func copyFile(source, target string) error {
	info, err := os.Stat(source)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	return atomicfile.WriteBytes(target, info.Mode().Perm(), content)
}
