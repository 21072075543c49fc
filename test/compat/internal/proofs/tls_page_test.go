package proofs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// tlsPage has the recipes. The tests run its commands, and the agents repeat its settings word for word.
const tlsPage = "../../../../docs/tls-clients.md"

// tlsBlock returns the page's first code block in that language that begins with start. Continued lines are joined.
func tlsBlock(t *testing.T, language, start string) string {
	t.Helper()
	page, err := os.ReadFile(tlsPage)
	must(t, err)
	block := regexp.MustCompile("(?s)```" + language + "\n(" + start + ".*?)```").FindSubmatch(page)
	if block == nil {
		t.Fatalf("%s has no block of %s that begins with %q", tlsPage, language, start)
	}
	return strings.ReplaceAll(string(block[1]), "\\\n", "")
}

// The agents cannot run the page's code, so they must contain each of its lines that turns TLS on.
func TestTLSPage(t *testing.T) {
	setting := regexp.MustCompile(`\.tls\.|TLSConfig|ca\.pem|rejectUnauthorized|ssl:`)
	agents := map[string]string{"java": "java/common/Clients.java", "go": "gov2/agent.go", "python": "python/agent.py", "js": "node/agent.js"}
	for language, file := range agents {
		source, err := os.ReadFile(filepath.Join("../..", file))
		must(t, err)
		settingsOf := func(text string) (found string) {
			for line := range strings.Lines(text) {
				isImport := strings.TrimSpace(line) == "TLSConfig,"
				if setting.MatchString(line) && !isImport {
					found += strings.TrimSpace(line) + "\n"
				}
			}
			return found
		}
		shown := settingsOf(tlsBlock(t, language, ""))
		tested := settingsOf(string(source))
		if shown == "" || shown != tested {
			t.Errorf("the page shows\n%sbut %s has\n%s", shown, file, tested)
		}
	}
}

func TestTLSPageQuotesTheErrors(t *testing.T) {
	page, err := os.ReadFile(tlsPage)
	must(t, err)
	for sdk, byAttempt := range tlsErrors {
		for attempt, text := range byAttempt {
			if !strings.Contains(string(page), "`"+text+"`") {
				t.Errorf("the page lacks %q, which %s says after %s", text, sdk, attempt)
			}
		}
	}
}

// tlsProvideFiles gives an application's directory the CA from that of `tls init`, and Python the certificate that it wants.
func tlsProvideFiles(t *testing.T, sdk, dir, certificates string) {
	t.Helper()
	ca, err := os.ReadFile(filepath.Join(certificates, "ca.pem"))
	must(t, err)
	must(t, os.MkdirAll(dir, 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if strings.HasPrefix(sdk, "py-") {
		tlsType(t, dir, tlsBlock(t, "sh", "openssl"))
	}
}

// tlsTrustInJVM follows the page's advice for a JDK that must not change. It returns the java command with the trust store.
func tlsTrustInJVM(t *testing.T, dir, command string) string {
	t.Helper()
	tlsType(t, dir, strings.Replace(tlsBlock(t, "sh", "keytool"), "-cacerts", "-keystore trust.p12", 1))
	return withJVMFlags(command, "-Djavax.net.ssl.trustStore="+filepath.Join(dir, "trust.p12"), "-Djavax.net.ssl.trustStorePassword=changeit")
}

// tlsSpringFlags are those of the page's java command, with one node in place of each of the three.
func tlsSpringFlags(t *testing.T, dir, node string) []string {
	t.Helper()
	command := tlsBlock(t, "sh", "java")
	command = regexp.MustCompile(`10\.0\.0\.\d:8848`).ReplaceAllString(command, node)
	command = strings.ReplaceAll(command, "$PWD", dir)
	return regexp.MustCompile(`-D\S+`).FindAllString(command, -1)
}

func withJVMFlags(command string, flags ...string) string {
	return strings.Replace(command, "java ", "java "+strings.Join(flags, " ")+" ", 1)
}

func tlsType(t *testing.T, dir, line string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "sh", "-c", line)
	command.Dir = dir
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
}
