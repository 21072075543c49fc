package proofs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	sitesTTL = time.Minute
	// sitesPatience bounds what no command waits for, such as a mirror's first copy.
	sitesPatience = 30 * time.Second

	sitesLinksFile = `links:
- name: east-west
  servers: [http://%s]
  token-file: %s
  mirror: [%s]
  lend: [%s]
  ttl: %s
`
)

// site is a cluster with its applications, which share one JVM.
type site struct {
	*cluster.Cluster
	name string
	// network is the first three bytes of its providers' addresses.
	network string
	other   *site
	// admin knows the nodes only from the login that start saves.
	admin   shell
	agent   *agent.Agent
	clients map[string]*agent.Client
}

// sitesPassword has spaces, which the SDKs and the saved login must keep.
const sitesPassword = "a password for tests"

// newSite starts the JVM, but no node.
func newSite(t *testing.T, name, network, sdk string) *site {
	s := &site{Cluster: newCluster(t), name: name, network: network, clients: map[string]*agent.Client{}}
	s.Flags = append(accountFlags(t, sitesPassword), "--links-file", s.path("links.yaml"))
	s.admin = shell{dir: s.Dir, env: []string{"HOME=" + s.Dir}}
	s.write(t, "token", "none-yet")
	s.agent = startSDK(t, sdk)
	s.agent.AwaitConnection = true
	return s
}

func (s *site) start(t *testing.T) {
	must(t, s.StartAll())
	login := "login " + s.name + " --user admin --addr " + s.Servers()
	s.admin.withEnv("ROLLCALL_PASSWORD="+sitesPassword).until(t, sitesPatience, login)
}

func (s *site) path(name string) string { return filepath.Join(s.Dir, name) }

// write replaces a file in one step, since running nodes read it.
func (s *site) write(t *testing.T, name, content string) {
	must(t, os.WriteFile(s.path("next"), []byte(content), 0o600))
	must(t, os.Rename(s.path("next"), s.path(name)))
}

// mirrorOf is the local copy of a namespace of the other site.
func (s *site) mirrorOf(namespace string) string {
	if namespace == "public" {
		return s.other.name
	}
	return s.other.name + "-" + namespace
}

func (s *site) writeLinks(t *testing.T, mirrored, lent []string) {
	var pairs []string
	for _, id := range mirrored {
		pairs = append(pairs, fmt.Sprintf("{from: %s, to: %s}", id, s.mirrorOf(id)))
	}
	servers := strings.ReplaceAll(s.other.Servers(), ",", ", http://")
	mirror := strings.Join(pairs, ", ")
	lend := strings.Join(lent, ", ")
	s.write(t, "links.yaml", fmt.Sprintf(sitesLinksFile, servers, s.path("token"), mirror, lend, sitesTTL))
}

// issueToken lets the other site read some namespaces and their mirrors.
func (s *site) issueToken(t *testing.T, name string, namespaces []string) {
	var readable []string
	for _, id := range namespaces {
		readable = append(readable, id, s.mirrorOf(id))
	}
	issued := s.admin.run(t, "tokens create "+name+" "+strings.Join(readable, ",")+" r --ttl 365d")
	issued.want(t, 0)
	// The file gets the output with its line break, as from a shell's redirection.
	s.other.write(t, "token", issued.stdout)
}
