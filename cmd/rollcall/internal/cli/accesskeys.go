package cli

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// dated finds the suffix of an earlier replacement.
var dated = regexp.MustCompile(`-\d{8}-\d{4}$`)

// ReplaceAccessKey says how to replace an access key by one with the same rights and lifetime.
func (s *Session) ReplaceAccessKey(t apiv1.APIToken) string {
	const day = 24 * time.Hour
	days := (t.ExpiresAt.Sub(t.CreatedAt) + day - 1) / day
	name := fmt.Sprintf("%.50s-%s", dated.ReplaceAllString(strings.TrimLeft(t.Name, "-"), ""), time.Now().UTC().Format("20060102-1504"))
	create := []string{"tokens", "create", name, strings.Join(t.Namespaces, ","), t.Action, "--access-key", "--ttl", fmt.Sprintf("%dd", int64(days))}
	if t.ConfigAction != "" {
		create = append(create, "--configs", t.ConfigAction)
	}
	return fmt.Sprintf("run `%s` unless you have done that, give the new pair to its clients, and then run `%s`", s.CommandLine(create...), s.CommandLine("tokens", "revoke", t.Name))
}
