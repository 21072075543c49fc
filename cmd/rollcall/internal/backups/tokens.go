package backups

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// surveyTime is how long a node may wait for the diagnostics of the other members.
const surveyTime = 8 * time.Second

// warnOfLostTokens says who would notice the deletion of some API tokens.
func warnOfLostTokens(ctx context.Context, s *cli.Session, lost []string) {
	if len(lost) == 0 {
		return
	}
	text := "the restore deletes " + output.Count(len(lost), "API token") + ", whose clients lose access"
	if used := inUse(ctx, s, lost); len(used) > 0 {
		text += "; known to be in use: " + cli.SomeOf(used, len(used), ", ")
	}
	if links := linkNames(ctx, s); len(links) > 0 {
		text += ". If the other cluster of link " + strings.Join(links, " or ") + " has such a token, --wait fails there and its mirror is emptied after the ttl"
	}
	s.Note("%s. --keep-accounts keeps all tokens", text)
}

// inUse selects the tokens whose use a member reports. Those that have just started report none.
func inUse(ctx context.Context, s *cli.Session, names []string) []string {
	var d apiv1.Diagnostics
	_ = s.API.Do(ctx, api.Request{Path: api.Path("diagnostics"), Local: true, Hold: surveyTime}, &d) // the plan names all tokens anyway
	used := map[string]bool{}
	for _, n := range d.Nodes {
		for _, t := range n.Tokens {
			used[t.Name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !used[name] })
}

func linkNames(ctx context.Context, s *cli.Session) (names []string) {
	var links apiv1.Links
	_ = s.API.Get(ctx, api.Path("links"), nil, &links) // the names only add to a warning
	for _, m := range links.Mirrors {
		names = append(names, m.Link)
	}
	for _, l := range links.Loans {
		names = append(names, l.Link)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// warnOfEndedLogins says before a restore which running clients would be refused.
func warnOfEndedLogins(s *cli.Session, c outline.Credentials) {
	const harm = "Most SDKs with such a login then fail until they are restarted, and lose their instances; --keep-accounts avoids that"
	if c.EndsKey {
		s.Note("the restore replaces the signing key, which ends every login that this cluster has issued. %s. "+
			"But if you are rebuilding the backup's cluster, its clients need the backup's accounts: do not pass that flag", harm)
	} else if len(c.Passwords) > 0 {
		s.Note("the logins of users who get an earlier password end. %s", harm)
	}
	if len(c.Restricted) > 0 && !c.EndsKey {
		plans.WarnOfLostAccess(s, plans.LogInAs(c.Restricted...), "if they need a user, role or permission that the backup lacks", "pass --keep-accounts")
	}
	if len(c.Passwords) > 0 {
		s.Note("if your own password is among those, you need the backup's to log in afterwards, also for an undo")
	}
}

// noteSigningKey says what a restore has done to the key that signs logins.
func noteSigningKey(s *cli.Session, c outline.Credentials, origin string) {
	now := s.CommandLine("accounts", "rotate-key", "--now")
	if c.KeepsKey {
		s.Note("the backup's signing key has been replaced, so the cluster kept its present one")
		s.Note("if you are undoing a restore from another cluster, that cluster's logins may still work here: run `%s`, "+
			"and restart the applications that log in", now)
	}
	if c.SharesKey {
		s.Note("this cluster now shares its signing key with cluster %s, so each accepts the other's logins. If this restore was a mistake, undo it "+
			"before any rotation. Otherwise, if that cluster still exists, run `%s` here, or without --now if applications have logged in. "+
			"Then replace the key there too, and the passwords and tokens that both have", origin, now)
	}
	if n := len(c.OldAccessKeys); n > 0 {
		s.Note("these access keys derive from a replaced signing key, and `rollcall tokens` says how to replace them: %s", cli.SomeOf(c.OldAccessKeys, n, ", "))
	}
}
