package certs

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/security/pki"
)

// initialized returns a shell, and the directory that init has made there.
func initialized(t *testing.T, nodes string) (*clitest.Shell, string) {
	s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
	s.Must("tls init $DIR/certs --nodes " + nodes)
	return s, filepath.Join(s.Dir, "certs")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filesOf reads the files of a directory, without its folders.
func filesOf(t *testing.T, path ...string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(path...))
	must(t, err)
	files := map[string]string{}
	for _, e := range entries {
		if !e.IsDir() {
			content, err := os.ReadFile(filepath.Join(filepath.Join(path...), e.Name()))
			must(t, err)
			files[e.Name()] = string(content)
		}
	}
	return files
}

func TestInit_WritesAFolderForEachNode(t *testing.T) {
	_, dir := initialized(t, "a,b,c,d,e")
	top, first, last := filesOf(t, dir), filesOf(t, dir, "a"), filesOf(t, dir, "e")
	const want = `ROLLCALL_ADVERTISE=e:7848
ROLLCALL_BOOTSTRAP_EXPECT=5
ROLLCALL_JOIN=a:7848,b:7848,c:7848,d:7848,e:7848
ROLLCALL_TLS_REQUIRED=true
ROLLCALL_CLUSTER_SECRET_FILE=cluster-secret
ROLLCALL_HTTP_TLS_CERT_FILE=tls-cert.pem
ROLLCALL_HTTP_TLS_KEY_FILE=tls-key.pem
ROLLCALL_AUTH_ADMIN_PASSWORD_FILE=admin-password
`
	if last["node.env"] != want {
		t.Errorf("settings:\n%s", last["node.env"])
	}
	if !strings.Contains(last["systemd.env"], "=/run/credentials/rollcall.service/node_cluster-secret\n") {
		t.Errorf("paths under systemd:\n%s", last["systemd.env"])
	}
	names := []string{"admin-password", "ca.pem", "cluster-secret", "node.env", "systemd.env", "tls-cert.pem", "tls-key.pem"}
	if got := slices.Sorted(maps.Keys(last)); !slices.Equal(got, names) {
		t.Errorf("files: %v", got)
	}
	if first["cluster-secret"] != last["cluster-secret"] || last["admin-password"] != top["admin-password"] || last["tls-key.pem"] != top["e-key.pem"] {
		t.Error("the folder has another secret, password or key than the cluster")
	}
	_, other := initialized(t, "a")
	if second := filesOf(t, other, "a"); second["cluster-secret"] == first["cluster-secret"] || second["admin-password"] == first["admin-password"] {
		t.Error("two clusters share a secret or a password")
	}
	for _, secret := range []string{"admin-password", "e/admin-password", "e/cluster-secret", "e/tls-key.pem"} {
		if info, err := os.Stat(filepath.Join(dir, secret)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v; want mode 0600", secret, info, err)
		}
	}
}

func TestInit_WritesNothingForBadNodes(t *testing.T) {
	s, dir := initialized(t, "a")
	before := filesOf(t, dir, "a")
	s.Fails("tls init $DIR/certs --nodes a", 1, "is not empty")
	s.Fails("tls init $DIR/new --nodes a,b,A", 1, "names A twice")
	s.Fails("tls init $DIR/new --nodes a,a.pem", 1, "*.pem")
	s.Fails("tls init $DIR/new --nodes admin-password", 1, "other than admin-password")
	s.Fails("tls init $DIR/new --nodes=", 2, "--nodes is empty")
	if _, err := os.Stat(filepath.Join(s.Dir, "new")); err == nil || !maps.Equal(before, filesOf(t, dir, "a")) {
		t.Error("a refused command has written files")
	}
}

func TestRenewAndRotation_ChangeOnlyTheCertificatesOfAFolder(t *testing.T) {
	s, dir := initialized(t, "a,b")
	must(t, os.WriteFile(filepath.Join(dir, "a", "node.env"), []byte("ROLLCALL_AUTH=true\n"), 0o600))
	want := filesOf(t, dir, "a")
	for _, command := range []string{"renew", "add-ca", "renew", "drop-old-ca"} {
		s.Must("tls " + command + " $DIR/certs")
		top := filesOf(t, dir)
		want["ca.pem"], want["tls-cert.pem"], want["tls-key.pem"] = top["ca.pem"], top["a.pem"], top["a-key.pem"]
		if !maps.Equal(want, filesOf(t, dir, "a")) {
			t.Errorf("after %s, the folder has old certificates or other settings", command)
		}
	}
}

func TestRenew_ANewNodeOnlyJoins(t *testing.T) {
	s, dir := initialized(t, "a,b")
	edited := filesOf(t, dir, "a")["node.env"] + "ROLLCALL_NODE_ID = first\r\nROLLCALL_V1_COMPAT=1.4"
	must(t, os.WriteFile(filepath.Join(dir, "a", "node.env"), []byte(edited), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "a", "cluster-secret.alt"), []byte("the next secret of the cluster"), 0o600))
	s.Must("tls renew $DIR/certs --nodes c")

	member, joiner := filesOf(t, dir, "a"), filesOf(t, dir, "c")
	for _, name := range []string{"cluster-secret", "cluster-secret.alt", "admin-password", "systemd.env", "ca.pem"} {
		if joiner[name] != member[name] {
			t.Errorf("%s differs from the members'", name)
		}
	}
	got := parseSettings([]byte(joiner["node.env"]))
	for name, want := range map[string]string{
		"ADVERTISE": "c:7848", "BOOTSTRAP_EXPECT": "0", "JOIN": "a:7848,b:7848,c:7848", "TLS_REQUIRED": "true", "V1_COMPAT": "1.4", "NODE_ID": "",
	} {
		if value := got.get("ROLLCALL_" + name); value != want {
			t.Errorf("%s is %q, want %q", name, value, want)
		}
	}
	if joiner["tls-key.pem"] != filesOf(t, dir)["c-key.pem"] {
		t.Error("the folder lacks the node's key")
	}
}

func TestRenew_EveryFolderJoinsTheNewNodes(t *testing.T) {
	s, dir := initialized(t, "a")
	s.Must("tls renew $DIR/certs --nodes b,c")
	must(t, os.RemoveAll(filepath.Join(dir, "c")))
	s.Must("tls renew $DIR/certs --nodes c")
	for _, node := range []string{"a", "b", "c"} {
		if join := parseSettings([]byte(filesOf(t, dir, node)["node.env"])).get("ROLLCALL_JOIN"); join != "a:7848,b:7848,c:7848" {
			t.Errorf("%s joins %s", node, join)
		}
	}
}

func TestRenew_ANewNodeGetsTheNamesThatAllMembersShare(t *testing.T) {
	s, dir := initialized(t, "A --hosts *.example.com,10.0.0.9")
	s.Must("tls renew $DIR/certs --nodes b --hosts only-b")
	s.Must("tls renew $DIR/certs --nodes c")
	for node, want := range map[string]string{
		"b": "*.example.com 10.0.0.9 127.0.0.1 ::1 b localhost only-b",
		"c": "*.example.com 10.0.0.9 127.0.0.1 ::1 c localhost",
	} {
		certs, err := pki.Read(filepath.Join(dir, node, "tls-cert.pem"))
		must(t, err)
		if got := slices.Sorted(slices.Values(pki.Names(certs[0]))); strings.Join(got, " ") != want {
			t.Errorf("%s has the names %v, want %s", node, got, want)
		}
	}
}

func TestRenew_OfAllNodesLeavesADeletedFolderDeleted(t *testing.T) {
	s, dir := initialized(t, "a,b")
	must(t, os.RemoveAll(filepath.Join(dir, "b")))
	s.Must("tls renew $DIR/certs")
	if _, err := os.Stat(filepath.Join(dir, "b")); err == nil {
		t.Error("the folder is back")
	}
}

func TestRenew_GivesANewNodeNoSecretThatMayBeStale(t *testing.T) {
	s, dir := initialized(t, "a,b")
	must(t, os.WriteFile(filepath.Join(dir, "b", "cluster-secret"), bytes.Repeat([]byte("x"), 32), 0o600))
	s.Fails("tls renew $DIR/certs --nodes c", 1, "differ in their cluster-secret")
	if _, issued := filesOf(t, dir)["c.pem"]; issued {
		t.Error("the refused node has a certificate")
	}
	s.Must("tls renew $DIR/certs")
}

func TestRenew_InventsNoSettingsInADirectoryOfCertificates(t *testing.T) {
	s, dir := initialized(t, "a")
	must(t, os.RemoveAll(filepath.Join(dir, "a")))
	must(t, os.Remove(filepath.Join(dir, "admin-password")))
	s.Must("tls renew $DIR/certs --nodes a,b")
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), ".pem") {
			t.Errorf("renew has written %s", e.Name())
		}
	}
}
