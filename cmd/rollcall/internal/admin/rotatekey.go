package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// askingMembers is how long a node may wait for the other members, before and after a rotation.
const askingMembers = 4 * time.Second

func newRotateKey() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:   "rotate-key",
		Short: "Replace the key that signs logins",
		Long: `Replace the key that signs login tokens. Every backup and data directory contains that key.

The old key is accepted for the longest token lifetime among the members, so no client notices.
After a leak use --now, which ends all earlier keys at once. Most SDKs that log in with a password
then fail until they are restarted; the plan says for how long. API tokens and access keys keep
working. Access keys derive from the old key, so the command names those that you must replace.

The exit code is 7 if the key was replaced, but a member of 1.4.0 or earlier runs without
--auth, or a member has not confirmed the end of the earlier keys.`,
		Example: "  rollcall accounts rotate-key\n  rollcall accounts rotate-key --now --yes --reason 'a backup has leaked'",
	})
	now := cmd.Flags().Bool("now", false, "end all earlier keys at once, with their logins, watches and gRPC connections")
	cli.AddYes(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		var plan apiv1.SigningKey
		err := s.API.Do(ctx, api.Request{Path: api.Path("signing-key"), Hold: askingMembers}, &plan)
		switch {
		case err != nil:
			return err
		case plan.Refusal != "":
			return errors.New(plan.Refusal)
		}
		showRotation(s, plan, *now)
		if err := s.Confirm("Replace the signing key?"); err != nil {
			return err
		}
		return rotateKey(ctx, s, apiv1.KeyRotation{Replaces: plan.Fingerprint, Now: *now})
	})
}

func showRotation(s *cli.Session, plan apiv1.SigningKey, now bool) {
	ttl := time.Duration(plan.TokenTTL)
	if now {
		s.Note("Signing key %s and all earlier ones will end at once, with every login token, also yours, and the watches and gRPC connections "+
			"that used one. That includes SDKs that have an API token as their password. "+
			"Until a client has logged in again or is restarted, its calls fail and its instances leave their lists:", plan.Fingerprint)
		fmt.Fprint(s.Cmd.ErrOrStderr(), "\n", output.Render(func(t *output.Text) { renderLoginCosts(t, ttl) }), "\n")
	} else {
		s.Note("Signing key %s will be replaced. It stays accepted for %s, which outlasts every token that it has signed, so no client notices. "+
			"Until then a copy of it still works; --now ends it at once.", plan.Fingerprint, output.Cell(time.Duration(plan.Grace)))
	}
	s.Note("Passwords, API tokens and access keys keep working.")
	if n := len(plan.AccessKeys); n > 0 {
		names := make([]string, n)
		for i, t := range plan.AccessKeys {
			names[i] = t.Name
		}
		s.Note("A copy of an old key reveals the secret of %s, which you must then replace: %s", output.Count(n, "access key"), cli.SomeOf(names, n, ", "))
	}
	if len(plan.Unreachable) > 0 {
		s.Note("Warning: no response from %s. The plan assumes that --auth-token-ttl is at most %s there. A member that is cut off "+
			"goes on signing with the old key, and its clients' tokens would end early: wait until it is back, or stop it.", strings.Join(plan.Unreachable, ", "), output.Cell(ttl))
	}
	if len(plan.Open) > 0 {
		s.Note("Warning: --auth is off on %s, so anybody can read the new key too.", strings.Join(plan.Open, ", "))
	}
}

// renderLoginCosts says when each SDK logs in again, as their sources have it: Java 1.4.7 to 3.1.1, Go 1.1.6 to 2.3.6, Python 1.0.0 to 3.2.0.
func renderLoginCosts(t *output.Text, ttl time.Duration) {
	const (
		loginTimer = 5 * time.Second
		goRedo     = 30 * time.Second // Go registers again only when its node asks for that
	)
	t.Row("CLIENT THAT LOGS IN", "LOGS IN AGAIN", "FAILS FOR UP TO")
	t.Row("Java 2.5 and later", "after a 403, once its last login is a minute old", time.Minute+loginTimer)
	t.Row("Java 1.4 to 2.4", "only after about 90% of a token's lifetime", ttl-ttl/15+loginTimer)
	t.Row("Go 2.3.6 (calls itself 2.3.5)", "after a 403, once its last login is a minute old", time.Minute+loginTimer+goRedo)
	t.Row("Go up to 2.3.5", "only after 80 to 90% of a token's lifetime", ttl-ttl/10)
	t.Row("Python", "only 10 s before a token's end", ttl-10*time.Second)
	t.Row("rollcall's Go client", "after a 403", "a moment")
}

func rotateKey(ctx context.Context, s *cli.Session, body apiv1.KeyRotation) error {
	post := write(http.MethodPost, "signing-key", body, "reason", s.Reason())
	post.Path = api.Path("signing-key", "rotate")
	post.Hold = askingMembers
	var done apiv1.RotatedKey
	if err := s.API.Do(ctx, post, &done); err != nil {
		if errors.Is(err, api.ErrOutcomeUnknown) {
			s.Note("Run the command again, after rollcall login if it asks for that. A second rotation does no harm.")
		}
		return err
	}
	text := "all earlier keys have ended"
	for _, old := range done.Key.Accepted {
		if old.Fingerprint == body.Replaces {
			text = "the old one is accepted until " + output.Cell(old.Until)
		}
	}
	if err := s.Done(done, "Replaced the signing key by %s; %s", done.Key.Fingerprint, text); err != nil {
		return err
	}
	noteOldAccessKeys(s, done.Key.AccessKeys)
	if body.Now && s.API.Config().Token != "" {
		s.Note("Your own login has ended too: run rollcall login.")
	}
	return incomplete(done.Key, body.Now)
}

// incomplete is the error for a rotation after which an old token, or none at all, may still be enough on some member.
func incomplete(key apiv1.SigningKey, now bool) error {
	var causes []string
	if len(key.Open) > 0 {
		causes = append(causes, "--auth is off on "+strings.Join(key.Open, ", ")+", so anybody can read the new key too: upgrade or turn it on, and then replace the key again")
	}
	if now && len(key.Unreachable) > 0 {
		causes = append(causes, "there is no confirmation from "+strings.Join(key.Unreachable, ", ")+
			". A member that is cut off accepts old tokens until it has caught up: stop it, or check with rollcall verify that it has")
	}
	if len(causes) == 0 {
		return nil
	}
	return cli.Exitf(cli.ExitDiffers, "the key was replaced, but %s", strings.Join(causes, "; and "))
}

func noteOldAccessKeys(s *cli.Session, tokens []apiv1.APIToken) {
	for _, t := range tokens {
		if t.OldKey && !t.Expired {
			s.Note("Access key %s derives from a replaced signing key. To replace it, %s.", t.Name, s.ReplaceAccessKey(t))
		}
	}
}
