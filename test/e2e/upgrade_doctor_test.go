//go:build upgrade

package e2e

import (
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The earlier version may report fewer settings. Doctor must find the one that differs and no other, through either version.
func TestUpgrade_DoctorComparesTheSettingsOfBothVersions(t *testing.T) {
	c := nodes.New(t, binary, 3)
	for _, n := range c.Nodes() {
		n.Command = append(previousCommand(t), "--empty-service-ttl=90s", "--trusted-proxies=10.0.0.0/8,192.0.2.1")
	}
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	upgraded := c.Nodes()[2]
	upgraded.Kill()
	upgraded.Command = []string{binary, "--grpc-addr=off", "--empty-service-ttl=1m30s", "--trusted-proxies=192.0.2.1/32,10.0.0.0/8",
		"--context-path=nacos/", "--v1-compat=1.4", "--session-ttl=40s"}
	upgraded.Start()
	c.WaitReady(c.Nodes()...)
	difference := regexp.MustCompile(`--\S+ is [^:\n]*, but [^:\n]* on [\w,]+`)
	want := []string{"--session-ttl is 40s, but 30s on n1,n2"}
	for _, n := range c.Nodes() {
		c.Until("a healthy cluster through "+n.ID, func() bool {
			code, _ := c.Run(wait.Patience, "status", "--addr", n.HTTP)
			return code == 0
		})
		code, report := c.Run(wait.Patience, "doctor", "--addr", n.HTTP)
		if code != 0 || !slices.Equal(difference.FindAllString(report, -1), want) {
			t.Errorf("through %s, doctor exits with %d; want 0 and only %q:\n%s", n.ID, code, want, report)
		}
		old, err := exec.CommandContext(t.Context(), *previous, "doctor", "--addr", n.HTTP).CombinedOutput()
		if err != nil {
			t.Errorf("through %s, the earlier version's doctor fails: %v\n%s", n.ID, err, old)
		}
	}
}
