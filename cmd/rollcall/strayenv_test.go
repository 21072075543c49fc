package main

import (
	"bytes"
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// wantRefusal expects exit code 2 from serve --check and from a start.
func wantRefusal(t *testing.T, says string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	local := []string{"serve", "--data-dir", t.TempDir(), "--http-addr=127.0.0.1:0", "--push-addr=127.0.0.1:0", "--grpc-addr=off"}
	for _, check := range []string{"--check", "--check=false"} {
		var out bytes.Buffer
		code := run(ctx, slices.Concat(local, args, []string{check}), &out, &out)
		if code != 2 || !strings.Contains(out.String(), says) {
			t.Fatalf("%s: exit %d, want 2 with %q in:\n%.400s", check, code, says, &out)
		}
	}
}

func TestUnknownVariable_ThatMayProtectTheNodeStopsTheStart(t *testing.T) {
	for name, meant := range map[string]string{
		"AUTH_ENABLED":       "AUTH",
		"AUTH_ENABLE":        "AUTH",
		"AUTHENTICATION":     "AUTH",
		"Auth_Enabled":       "AUTH",
		"AUTH_PASSWORD_FILE": "AUTH_ADMIN_PASSWORD_FILE",
		"AUTH_TOKEN_TL":      "AUTH_TOKEN_TTL",
		"BACKUP_RECIPIENTS":  "BACKUP_RECIPIENT",
		"TRUSTED_PROXY":      "TRUSTED_PROXIES",
		"DATADIR":            "DATA_DIR",
		"TLS_CERT":           "TLS_CERT_FILE",
		"tls_key":            "TLS_KEY_FILE",
		"TLSCERTFILE":        "TLS_CERT_FILE",
		"HTTP_TLS_CERT":      "HTTP_TLS_CERT_FILE",
		"GRPC_TLS_CLIENT_CA": "GRPC_TLS_CLIENT_CA_FILE",
		"LDAP_STARTTLS":      "LDAP_START_TLS",
		"SSL_CERT_FILE":      "TLS_CERT_FILE",
		"HTTPS_KEY_FILE":     "HTTP_TLS_KEY_FILE",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(envPrefix+name, "true")
			wantRefusal(t, envPrefix+name+" is no setting; did you mean "+envPrefix+meant+"?")
		})
	}
}

func TestUnknownVariable_IsNoLinkByItsNameAlone(t *testing.T) {
	for name, value := range map[string]string{"ROLLCALL_TLS_PORT": "8443", "ROLLCALL_TLS_SERVER_NAME": "n1"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, value)
			wantRefusal(t, name+" is no setting")
		})
	}
}

func TestVariables_OfLinksAndOfTheCommandLineStopNothing(t *testing.T) {
	env := map[string]string{"ROLLCALL_CA_FILE": "ca.pem", "ROLLCALL_CERT_FILE": "me.pem", "ROLLCALL_TOKEN": "t", "ROLLCALL_SESSION_TTLS": "1"}
	for _, service := range []string{"ROLLCALL", "ROLLCALL_AUTH", "ROLLCALL_TLS", "ROLLCALL_HTTP_TLS"} {
		for suffix, value := range map[string]string{
			"_SERVICE_HOST": "10.0.0.1", "_SERVICE_PORT": "8848", "_SERVICE_PORT_HTTPS": "8848", "_PORT": "tcp://10.0.0.1:8848",
			"_PORT_8848_TCP": "tcp://10.0.0.1:8848", "_PORT_8848_TCP_PORT": "8848", "_PORT_53_UDP_ADDR": "10.0.0.1",
			"_NAME": "/app/rollcall", "_ENV_ROLLCALL_TLS_CERT_FILE": "n1.pem",
		} {
			env[service+suffix] = value
		}
	}
	text := checkCase{env: env, says: []string{"valid", "ROLLCALL_SESSION_TTLS is no setting"}}.run(t)
	if strings.Contains(text, "_ENV_") || strings.Contains(text, "ROLLCALL_NAME") {
		t.Errorf("a link's variable is named:\n%s", text)
	}
}

func TestSettingsFile_WithoutTextStopsTheStart(t *testing.T) {
	for name, content := range map[string]string{
		"empty": "", "white space": " \r\n\t\n", "mark": "\ufeff", "mark and line": "\ufeff\r\n", "UTF-16": "\xff\xfe", "UTF-16 line": "\xff\xfe\r\x00\n\x00",
	} {
		t.Run(name, func(t *testing.T) {
			path := t.TempDir() + "/rc.yaml"
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			wantRefusal(t, "rc.yaml: is empty; for no settings, write {}", "--config", path)
		})
	}
}

func TestSettingsFile_CanSayThatItHasNoSettings(t *testing.T) {
	for _, content := range []string{"{}", "{}\n", "# auth: true\n", "\ufeff# none\r\n"} {
		t.Run(content, func(t *testing.T) { checkCase{file: content, says: []string{"valid"}}.run(t) })
	}
}
