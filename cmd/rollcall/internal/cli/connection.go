package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const (
	defaultAddr = "127.0.0.1:8848"
	// connectionFlag is the annotation of the flags in this file.
	connectionFlag = "connection"
)

// Environment variables that have no connection flag. Secrets have no flag at all, because
// other users of a machine can read command lines.
const (
	EnvToken     = "ROLLCALL_TOKEN"
	EnvPassword  = "ROLLCALL_PASSWORD"
	EnvNamespace = "ROLLCALL_NAMESPACE"
)

// EnvName is the environment variable of a flag: --ca-file is ROLLCALL_CA_FILE.
func EnvName(flag string) string {
	return "ROLLCALL_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// cleanEnvironment removes the byte order mark and the line end of the file that a variable came
// from, for the variables that commands read without a flag.
func cleanEnvironment() {
	for _, pair := range os.Environ() {
		name, value, _ := strings.Cut(pair, "=")
		if line := input.Line(value); line != value && flaglessEnv.MatchString(name) {
			_ = os.Setenv(name, line) // fails only for names that the environment cannot hold
		}
	}
}

var flaglessEnv = regexp.MustCompile(`^(ROLLCALL|NACOS)_(\w*PASSWORD|NAMESPACE|USER|CONTEXT)$`)

// Environment lists the variables that remote commands read.
func Environment() []string {
	names := []string{EnvToken, EnvPassword, EnvNamespace, contexts.EnvFile}
	connectionFlags().VisitAll(func(f *pflag.Flag) { names = append(names, EnvName(f.Name)) })
	return names
}

func connectionFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet(connectionFlag, pflag.ContinueOnError)
	f.StringSlice("addr", nil, "HTTP `addresses` of nodes, tried in turn; default: the context's, or "+defaultAddr)
	f.String("context", "", "`name` of the saved cluster to use instead of the current one")
	f.String("user", "", "account `name`, with the password in "+EnvPassword)
	f.String("ca-file", "", "PEM `file` of the CA that signed the nodes' certificates; selects HTTPS")
	f.String("cert-file", "", "PEM `file` of a client certificate")
	f.String("key-file", "", "PEM `file` of its key")
	f.Bool("stale", false, "read the node's own copy, which works without a leader")
	f.Duration("timeout", 10*time.Second, "how long to wait for an answer or a leader")
	f.VisitAll(func(f *pflag.Flag) {
		f.Annotations = map[string][]string{connectionFlag: {}}
		InSection(f, 1, "Connection flags")
		f.Usage += " (" + EnvName(f.Name) + ")"
	})
	return f
}

// fromEnvironment fills the connection flags that the command line left out. After an
// explicit --context, a leftover ROLLCALL_ADDR must not lead to another cluster.
func fromEnvironment(flags *pflag.FlagSet) (err error) {
	named := flags.Changed("context")
	flags.VisitAll(func(f *pflag.Flag) {
		value := os.Getenv(EnvName(f.Name))
		if f.Annotations[connectionFlag] == nil || f.Changed || input.Trim(value) == "" || named && f.Name == "addr" {
			return
		}
		if bad := f.Value.Set(value); bad != nil {
			err = errors.Join(err, fmt.Errorf("environment %s=%q: %w", EnvName(f.Name), value, bad))
		}
	})
	return err
}

// resolve merges flags, environment and saved context, in this order of precedence.
func resolve(flags *pflag.FlagSet) (cfg api.Config, saved contexts.Context, err error) {
	if err := fromEnvironment(flags); err != nil {
		return cfg, saved, err
	}
	text := func(name string) string { return flags.Lookup(name).Value.String() }
	// The getters fail only for flags that connectionFlags does not define.
	cfg.Addrs, _ = flags.GetStringSlice("addr")
	cfg.Stale, _ = flags.GetBool("stale")
	if cfg.Timeout, _ = flags.GetDuration("timeout"); cfg.Timeout <= 0 {
		return cfg, saved, fmt.Errorf("--timeout %s: must be positive", cfg.Timeout)
	}
	if saved, err = selectContext(flags.Lookup("context"), cfg.Addrs); err != nil {
		return cfg, saved, err
	}
	if len(cfg.Addrs) == 0 && !flags.Changed("addr") {
		cfg.Addrs = savedAddrs(saved, text("ca-file") != "" || text("cert-file") != "")
	}
	cfg.CAFile = cmp.Or(text("ca-file"), saved.CAFile)
	cfg.CertFile, cfg.KeyFile = cmp.Or(text("cert-file"), saved.CertFile), cmp.Or(text("key-file"), saved.KeyFile)
	cfg.User, cfg.Password = text("user"), os.Getenv(EnvPassword)
	if cfg.User == "" || cfg.User == saved.User && cfg.Password == "" {
		cfg.Token = cmp.Or(input.Word(os.Getenv(EnvToken)), saved.Token)
	}
	return cfg, saved, nil
}

// savedAddrs are those of a context. It stores each with a scheme, so a certificate flag must replace that: otherwise a
// context from before the cluster had TLS would send passwords in plain text in spite of the flag.
func savedAddrs(saved contexts.Context, secure bool) []string {
	addrs := slices.Clone(saved.Addrs)
	for i, addr := range addrs {
		if rest, isPlain := strings.CutPrefix(addr, "http://"); isPlain && secure {
			addrs[i] = "https://" + rest
		}
	}
	return addrs
}

// selectContext returns the named context, or else the current one. Unless the command line
// names it, a context applies only to its own addresses: its token must not go to another cluster.
func selectContext(flag *pflag.Flag, addrs []string) (contexts.Context, error) {
	none := contexts.Context{Addrs: []string{defaultAddr}}
	file, err := contexts.Load()
	name := cmp.Or(flag.Value.String(), file.Current)
	if err != nil || name == "" {
		return none, err
	}
	saved, err := file.Get(name)
	foreign := slices.ContainsFunc(addrs, func(addr string) bool {
		base, err := api.BaseURL(addr, saved.CAFile != "" || saved.CertFile != "")
		return err != nil || !slices.Contains(saved.Addrs, base)
	})
	if foreign && !flag.Changed {
		return none, err
	}
	return saved, err
}

// InContext returns a session with a second cluster, whose API the caller closes. Its addresses, certificates and token come only from
// the saved context, because those in flags and variables belong to the first cluster.
func (s *Session) InContext(name string) (*Session, error) {
	file, err := contexts.Load()
	if err != nil {
		return nil, err
	}
	saved, err := file.Get(name)
	if err != nil {
		return nil, err
	}
	cfg := api.Config{Addrs: saved.Addrs, CAFile: saved.CAFile, CertFile: saved.CertFile, KeyFile: saved.KeyFile, Token: saved.Token}
	cfg.Stale, _ = s.Cmd.Flags().GetBool("stale") // a Remote command has both flags
	cfg.Timeout, _ = s.Cmd.Flags().GetDuration("timeout")
	client, err := api.New(cfg)
	return &Session{Printer: s.Printer, Cmd: s.Cmd, API: client, Saved: saved}, err
}

// CommandLine returns a rollcall command, quoted for a POSIX shell, with the connection flags
// that this one was given, so that it reaches the same cluster.
func (s *Session) CommandLine(args ...string) string {
	words := append([]string{"rollcall"}, args...)
	s.Cmd.Flags().Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		if f.Annotations[connectionFlag] != nil {
			words = append(words, "--"+f.Name+"="+value)
		}
	})
	for i, word := range words {
		if !shellWord.MatchString(word) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// shellWord matches what needs no quotes.
var shellWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
