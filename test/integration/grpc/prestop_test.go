package grpc

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/need"
)

// hookIn is the script of the preStop hook in a page or a manifest.
func hookIn(t *testing.T, file string) string {
	text, err := os.ReadFile(filepath.Join("../../..", file))
	if err != nil {
		t.Fatal(err)
	}
	_, block, _ := strings.Cut(string(text), " preStop:\n")
	block, _, _ = strings.Cut(block, "```")
	block, _, _ = strings.Cut(block, "---\n")
	var hook struct{ Exec struct{ Command []string } }
	if err := yaml.Unmarshal([]byte(block), &hook); err != nil || len(hook.Exec.Command) != 3 {
		t.Fatalf("%s: %v, %v", file, hook, err)
	}
	return hook.Exec.Command[2]
}

// runHook runs a hook against a node. A file stands for the container's log, and sleep only reports its call.
func runHook(t *testing.T, m *cluster.Member, hook, podIP string) (log string, event bool) {
	file := filepath.Join(t.TempDir(), "log")
	script := strings.NewReplacer("rollcall:8848", m.Node.HTTPAddr(), "/proc/1/fd/1", `"$LOG"`).Replace(hook)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "sleep() { echo slept $1; }\n"+script)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "POD_IP=" + podIP, "LOG=" + file}
	out, err := cmd.CombinedOutput()
	if !strings.Contains(string(out), "slept 4") {
		t.Errorf("the hook did not sleep: %s", out)
	}
	written, _ := os.ReadFile(file) // the caller misses its text
	return string(written), err != nil
}

func TestPreStopHook_IsTheSameInTheManifest(t *testing.T) {
	if hookIn(t, "docs/guide/deploy.md") != hookIn(t, "examples/spring-cloud/kubernetes.yaml") {
		t.Error("the guide and the example have different hooks")
	}
}

func TestPreStopHook_FailsExactlyIfConsumersKeepTheProvider(t *testing.T) {
	checkHook(t, hookIn(t, "docs/guide/deploy.md"))
}

func TestPreStopHook_OfTheBaselineStillWorks(t *testing.T) {
	hook, err := os.ReadFile("testdata/prestop-1.4.0.txt")
	if err != nil {
		t.Fatal(err)
	}
	checkHook(t, string(hook))
}

func checkHook(t *testing.T, hook string) {
	if _, err := exec.LookPath("curl"); err != nil {
		need.Skipf(t, "needs curl")
	}
	const successor = "127.0.0.9"
	for _, row := range []struct {
		name, service, ip string
		port              int
		podIP, logged     string
		kept              bool
	}{
		{"short IPv6", "greeter", "[fd00:0:0:0:0:0:0:5]", 8080, "fd00::5", `"done":true`, false},
		{"eight groups", "greeter", "[fd00:1:2:3:4:5:6:7]", 8080, "fd00:1:2:3:4:5:6:7", `"done":true`, false},
		{"IPv4, with a harmless warning", "greeter", "127.17.0.1", 8080, "127.17.0.1", "do not subscribe", false},
		{"another replica on the host", "greeter", successor, 8080, successor, `"done":true`, false},
		{"wrong port", "greeter", "127.17.0.1", 9090, "127.17.0.1", "check its", true},
		{"wrong IP", "greeter", "127.17.0.1", 8080, "127.1.0.1", "check its", true},
		{"wrong service", "orders", "127.17.0.1", 8080, "127.17.0.1", "check its", true},
	} {
		t.Run(row.name, func(t *testing.T) {
			c := cluster.StartCalm(t, 1, longTTL)
			m := c.Leader()
			c.Until("the newest feature level", func() bool { return m.Node.State().FeatureLevel() == codec.Level })
			consumer := grpcclient.Dial(t, address(m))
			consumer.OK("InstanceRequest", grpcclient.InstanceBody(row.service, "registerInstance", successor, 8081))
			consumer.Subscribe(row.service, "")
			grpcclient.Dial(t, address(m)).OK("InstanceRequest", grpcclient.InstanceBody(row.service, "registerInstance", row.ip, row.port))
			consumer.Told(row.service, successor, row.ip)
			run := func() {
				if log, event := runHook(t, m, hook, row.podIP); event != row.kept || !strings.Contains(log, row.logged) {
					t.Fatalf("an event: %t; want %s in the log: %s", event, row.logged, log)
				}
			}
			run()
			if !row.kept {
				run() // Kubernetes may repeat a hook
				consumer.Told(row.service, successor)
			}
		})
	}
}
