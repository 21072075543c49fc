package main

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// foreignEnv are variables with the prefix that are in use, but are no settings of serve.
var foreignEnv = append(cli.Environment(), "ROLLCALL_CLUSTER_DIR", composeBind)

var (
	// linkedEnv matches the NAME=VALUE that Kubernetes and old Docker links give every container when the name of a service
	// begins with rollcall.
	linkedEnv = regexp.MustCompile(`^[^=]*(_PORT=\w+://|_PORT_\d|_SERVICE_(HOST|PORT)|_ENV_|_NAME=/)`)
	// protectiveEnv matches the names that speak of accounts, TLS, encrypted backups, trusted proxies or the data directory. TTLS is the plural of TTL.
	protectiveEnv = regexp.MustCompile(`(?i)^` + envPrefix + `(AUTH|TRUSTED|DATA_?DIR)|RECIPIENT|[^T]TLS|STARTTLS|_SSL|_HTTPS(_|$)`)
)

// strayEnv returns the variables of environ with rollcall's prefix that are settings of
// nothing, such as misspelt ones, sorted.
func strayEnv(flags *pflag.FlagSet, environ []string) []string {
	var stray []string
	for _, pair := range environ {
		name, _, _ := strings.Cut(pair, "=")
		if runtime.GOOS == "windows" { // which ignores the case of names
			name = strings.ToUpper(name)
		}
		if !strings.HasPrefix(name, envPrefix) || slices.Contains(foreignEnv, name) || linkedEnv.MatchString(pair) {
			continue
		}
		if strings.HasSuffix(name, "_PORT") && !protectiveEnv.MatchString(name) { // as those of scripts/cluster.sh
			continue
		}
		flag := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, envPrefix), "_", "-"))
		known := isSetting(flags.Lookup(flag)) || flag == "config"
		if !known || cli.EnvName(flag) != name {
			stray = append(stray, name)
		}
	}
	slices.Sort(stray)
	return stray
}

// refuseStrayProtection fails for each stray variable that protectiveEnv matches. Without it, the node would run
// with less protection than its operator believes.
func refuseStrayProtection(flags *pflag.FlagSet, environ []string) (err error) {
	for _, name := range strayEnv(flags, environ) {
		if protectiveEnv.MatchString(name) {
			err = errors.Join(err, fmt.Errorf("environment variable %s is no setting; did you mean %s? "+
				"Rename or unset it: a node does not ignore what may be meant to protect it", name, nearestProtection(flags, name)))
		}
	}
	return err
}

// nearestProtection is the protective variable that is most like name.
func nearestProtection(flags *pflag.FlagSet, name string) (nearest string) {
	synonyms := strings.NewReplacer("HTTPS", "HTTP_TLS", "SSL", "TLS")
	typed := synonyms.Replace(strings.ToUpper(strings.TrimPrefix(name, envPrefix)))
	best := -1.0
	flags.VisitAll(func(f *pflag.Flag) {
		variable := cli.EnvName(f.Name)
		score := likeness(typed, strings.TrimPrefix(variable, envPrefix))
		if score > best && protectiveEnv.MatchString(variable) {
			best = score
			nearest = variable
		}
	})
	return nearest
}

// likeness is the share of their pairs of adjacent bytes that two names have in common, from 0 to 1.
func likeness(a, b string) float64 {
	unmatched := map[string]int{}
	for i := range len(a) - 1 {
		unmatched[a[i:i+2]]++
	}
	common := 0
	for i := range len(b) - 1 {
		if pair := b[i : i+2]; unmatched[pair] > 0 {
			unmatched[pair]--
			common++
		}
	}
	return float64(2*common) / float64(len(a)+len(b)-2)
}
