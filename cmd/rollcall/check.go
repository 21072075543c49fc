package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/peerauth"
	"github.com/rollcall-io/rollcall/server"
)

// checkSettings is serve --check for valid options: it prints them, reads the files that a start would read, and tries
// the links. It writes and locks no file and listens on no port. refusal is what else would stop the start.
func checkSettings(ctx context.Context, stdout, stderr io.Writer, flags *pflag.FlagSet, opts server.Options, warnings []string, refusal error) error {
	table := output.Render(func(t *output.Text) {
		t.Row("SETTING", "VALUE", "SOURCE")
		flags.VisitAll(func(f *pflag.Flag) {
			if isSetting(f) {
				t.Row(f.Name, shownValue(f), sourceOf(f))
			}
		})
	})
	if _, err := io.WriteString(stdout, table); err != nil {
		return err
	}
	for _, warning := range warnings {
		fmt.Fprintln(stderr, "rollcall: warning:", output.Escape(warning))
	}
	if err := errors.Join(refusal, checkFiles(opts)); err != nil {
		return err
	}
	if err := checkLinks(ctx, opts); err != nil {
		return err
	}
	fmt.Fprintln(stderr, "The settings are valid.")
	return nil
}

var (
	secretName = regexp.MustCompile(`(secret|password|token|key)$`)
	// urlSecrets matches the parts of a URL that may hold credentials.
	urlSecrets = regexp.MustCompile(`(://).*(@)|(\?).+`)
)

func shownValue(f *pflag.Flag) string {
	value := f.Value.String()
	switch list, isList := f.Value.(pflag.SliceValue); {
	case isList:
		return strings.Join(list.GetSlice(), ",")
	case f.Name == "auth" && sourceOf(f) == "default": // which is neither true nor false
		return ""
	case value != "" && f.Value.Type() == "string" && secretName.MatchString(f.Name):
		return "(hidden)"
	case strings.Contains(value, "://"):
		return urlSecrets.ReplaceAllString(value, "$1$3(hidden)$2")
	}
	return value
}

func checkFiles(o server.Options) error {
	peer := tlsconf.Files{Cert: o.TLSCertFile, Key: o.TLSKeyFile, ClientCA: o.TLSCAFile}
	_, peerErr := peerauth.Load(o.ClusterSecretFile, peer, func(error) {})
	id, found, idErr := identity.Load(o.DataDir)
	if found && o.NodeID != "" && o.NodeID != id.Node {
		idErr = fmt.Errorf("data directory %s belongs to node %s, not to %s", o.DataDir, id.Node, o.NodeID)
	}
	_, passwordErr := o.AdminPassword()
	return errors.Join(peerErr, passwordErr, checkClientTLS(o), idErr, checkSignInFiles(o), o.Webhooks.CheckFiles(), o.Links.CheckFiles())
}

// checkClientTLS names a file that both ports use only once, with the flag that gave it.
func checkClientTLS(o server.Options) error {
	http, grpc := o.ClientTLSFiles()
	httpErr, grpcErr := checkTLS("--http-tls", http), checkTLS("--grpc-tls", grpc)
	switch {
	case httpErr != nil && o.GRPCTLSCertFile == "":
		return httpErr
	case grpcErr != nil && o.HTTPS.Cert == "":
		return grpcErr
	}
	return errors.Join(httpErr, grpcErr)
}

func checkTLS(prefix string, files tlsconf.Files) error {
	if files.Cert == "" {
		return nil
	}
	if _, err := files.Read(); err != nil {
		return fmt.Errorf("%s-*-file: %w", prefix, err)
	}
	return nil
}
