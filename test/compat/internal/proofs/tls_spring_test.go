package proofs

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// startSpring runs the example with these flags of the JVM. It imports the configuration of that name, and
// registers under the same name.
func (a *tlsApp) startSpring(home, name string, flags ...string) (process *harness.Process, address string) {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	must(a.t, err)
	port := free.Addr().(*net.TCPAddr).Port
	must(a.t, free.Close())
	command := strings.Join([]string{
		withJVMFlags(a.command, flags...),
		// The example's own properties name other servers.
		"--spring.config.name=none",
		"--spring.application.name=" + name,
		"--spring.config.import=nacos:" + name + "?group=" + agent.ConfigGroup,
		"--spring.cloud.nacos.username=" + tlsAccount.User,
		"--spring.cloud.nacos.password=" + tlsAccount.Password,
		"--spring.cloud.nacos.discovery.ip=127.0.0.1",
		"--server.address=127.0.0.1",
		fmt.Sprint("--server.port=", port),
	}, " ")
	return startProgram(a.t, home, command, filepath.Join(a.home, home)), free.Addr().String()
}

func (a *tlsApp) springWorks() {
	t, c := a.t, a.cluster
	c.publish(t, "greeter", tlsFirst)
	process, address := a.startSpring("recipe", "greeter", tlsSpringFlags(t, a.home, c.genuine.HTTP)...)
	web := &http.Client{Timeout: tlsPatience}
	shows := func(path, want string) {
		eventually(t, tlsPatience, func() error {
			time.Sleep(200 * time.Millisecond)
			got, err := harness.Fetch(t.Context(), web, http.MethodGet, "http://"+address+path, "")
			if err == nil && string(got) != want {
				return fmt.Errorf("%s shows %s, want %s", path, got, want)
			}
			return err
		})
	}
	shows("/motto", "first")
	shows("/peers", `["`+address+`"]`)
	c.publish(t, "greeter", tlsSecond)
	shows("/motto", "second")
	must(t, process.Kill())
}

// springIsRefused expects each start to fail, with the cause in the log.
func (a *tlsApp) springIsRefused() {
	t := a.t
	for _, attempt := range a.attempts() {
		flags := []string{"-Dspring.cloud.nacos.server-addr=" + attempt.server}
		cause := "Client not connected"
		if attempt.recipe {
			cause = "PKIX path building failed"
			flags = tlsSpringFlags(t, a.home, strings.TrimPrefix(attempt.server, "https://"))
		}
		process, _ := a.startSpring(attempt.name, tlsDenied, flags...)
		code, err := process.Wait(tlsPatience)
		if err != nil || code == 0 {
			t.Fatalf("%s: the application does not fail: exit code %d, %v", attempt.name, code, err)
		}
		log, err := os.ReadFile(filepath.Join(a.home, attempt.name, "output.log"))
		must(t, err)
		if !strings.Contains(string(log), cause) {
			t.Errorf("%s: the application fails without %q", attempt.name, cause)
		}
	}
}
