package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newEdit() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "edit NAME [GRAY]", Short: "Change a configuration in $VISUAL or $EDITOR",
		Long: "Open the content in your editor, show the difference and publish it. If someone else has published\n" +
			"meanwhile, or anything else fails, nothing is published and your text stays in a file.",
	})
	gray := addGray(cmd, "edit the gray content of this `name`")
	addDraft(cmd)
	addChecks(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnUntried)
	addShowSecrets(cmd)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		asOf, err := s.asOfGray(ctx, k, *gray)
		if err != nil {
			return err
		}
		before, err := s.get(ctx, k, "gray", *gray)
		switch {
		case err != nil:
			return err
		case before.Encrypted:
			return errEncrypted(k)
		case !before.Writable && !before.Draftable:
			return cli.Exitf(cli.ExitDenied, "you may read %s but not change it: ask an administrator", k)
		case !before.Writable && !s.given("draft"):
			return s.errOnlyDrafts(k)
		}
		path, err := scratchFile(before)
		if err != nil {
			return err
		}
		o := &single{session: s, change: change(apiv1.ConfigPublish, k)}
		result, err := o.editFile(ctx, before, asOf, path)
		if text, _ := os.ReadFile(path); err != nil && string(text) != before.Content {
			return fmt.Errorf("%w\nYour text is in %s", err, path)
		}
		if err := errors.Join(err, os.Remove(path)); err != nil {
			return err
		}
		return o.published(ctx, before.Version.Gray, result, "Published")
	})
}

// asOfGray is the newest revision of a configuration, on which the edit of a gray content rests. Without one it is 0.
func (s session) asOfGray(ctx context.Context, k apiv1.ConfigKey, gray string) (uint64, error) {
	if gray == "" {
		return 0, nil
	}
	newest, err := api.First[apiv1.ConfigVersion](ctx, s.API, api.Path("config", "history"), query(k), 1)
	if len(newest) == 0 {
		return 0, err
	}
	return newest[0].Revision, nil
}

// scratchFile writes a content to a file that only the user can read. Its name ends as the dataId, for the editor's sake.
func scratchFile(c apiv1.Config) (path string, err error) {
	end := c.DataID[max(len(c.DataID)-100, 0):]
	f, err := os.CreateTemp("", "rollcall-*-"+strings.ReplaceAll(end, ":", "_"))
	if err != nil {
		return "", err
	}
	_, err = f.WriteString(c.Content)
	return f.Name(), errors.Join(err, f.Close())
}

func (o *single) editFile(ctx context.Context, before apiv1.Config, asOf uint64, path string) (result apiv1.ConfigResult, err error) {
	s, k, c := o.session, before.ConfigKey, &o.change
	c.Gray, c.IfRevision = before.Version.Gray, &before.Version.Revision
	for {
		if err := s.runEditor(path); err != nil {
			return result, err
		}
		if c.Content, err = s.readContent(ctx, path); err != nil || c.Content == before.Content {
			return apiv1.ConfigResult{Revisions: []uint64{before.Version.Revision}}, err
		}
		if err := o.plan(ctx); err != nil {
			return result, err
		}
		if step := o.step(); step.Error == nil && step.AsOf != nil && *step.AsOf > asOf {
			return result, cli.Exitf(cli.ExitFailure, "someone else has changed another content of %s while you were editing, so nothing was published.\n"+
				"rollcall configs history %[1]s shows their change", name(k))
		}
		err = o.check(ctx)
		if err == nil {
			result, err = o.run(ctx)
		}
		switch {
		case err == nil:
			after := k.String() + " (draft)"
			if !s.given("draft") {
				after = label(k, result.Revisions[0])
			}
			return result, s.writeDiffs(s.Cmd.ErrOrStderr(), difference{
				ConfigKey: k,
				from:      side{label: label(k, before.Version.Revision), content: before.Content},
				to:        side{label: after, content: c.Content},
			})
		case api.Status(err) == http.StatusPreconditionFailed:
			return result, cli.Exitf(cli.ExitFailure, "someone else has changed %s since revision %d, so nothing was published.\n"+
				"rollcall configs diff %[1]s %[2]d shows their change", name(k), before.Version.Revision)
		case !isSyntaxError(err) || !cli.IsTerminal(s.Cmd.InOrStdin()):
			return result, err
		}
		s.Note("%v", errors.Unwrap(err))
		if s.Confirm("Edit it again?") != nil {
			return result, err
		}
	}
}

// runEditor lets the shell read the variable, as Git does. The path is an argument, never part of the command.
func (s session) runEditor(path string) error {
	editor := cmp.Or(strings.TrimSpace(os.Getenv("VISUAL")), strings.TrimSpace(os.Getenv("EDITOR")))
	cmd := exec.Command("sh", "-c", cmp.Or(editor, "vi")+` "$1"`, "sh", path)
	if runtime.GOOS == "windows" {
		words := strings.Fields(cmp.Or(editor, "notepad"))
		cmd = exec.Command(words[0], append(words[1:], path)...)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.Cmd.InOrStdin(), s.Cmd.ErrOrStderr(), s.Cmd.ErrOrStderr()
	if err := cmd.Run(); err != nil {
		return cli.Exitf(cli.ExitFailure, "the editor %q failed (%v), so nothing was published; $EDITOR names another", cmp.Or(editor, "vi"), err)
	}
	return nil
}
