package backups

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

type restorer struct {
	allowForeign, exact, ignoreMemory bool
	undoFile, reason                  string
	// keepsAccounts and credentials are those of the plan.
	keepsAccounts bool
	credentials   outline.Credentials
}

func restoreCommand() *cobra.Command {
	var r restorer
	cmd := cli.Remote(&cobra.Command{
		Use: "restore FILE", Short: "Restore a backup, and keep the instances of running clients",
		Long: `Replace configurations, persistent instances, overrides and settings by those of a backup.
The cluster keeps its id and members, the ephemeral instances of running clients with their overrides,
and Dubbo's mappings. The backup's ephemeral instances go only to services without a healthy instance
whose fallback has no available instance.
No drain ends and no ended one comes back, except that a deleted persistent
instance returns with its updates through the Nacos API, also one that disables it.
--exact replaces all of these too. It ends the drains that the backup lacks,
and brings back those that have ended since.

A v1 or v2 hook that sets "enabled" on a persistent instance registered over HTTP changes the
registration. That is no drain, so every restore undoes it; use "rollcall drain" instead.

With its own backup, the cluster keeps its accounts, tokens and drafts. Another cluster's backup,
--exact or --keep-accounts=false brings the backup's accounts, and the plan lists what that revives
and deletes. A signing key that the cluster has replaced never comes back.

The command verifies the file, lists what it changes, asks, and saves the present state to
an undo file before it changes anything. The undo file of an encrypted backup is encrypted to
the key that opened the backup, unless --recipient names others.`,
		Example: "  rollcall backup restore monday.rcbak\n  rollcall backup restore monday.rcbak.age -i key.txt",
	}, withFile(new(true), r.run))
	cli.AddYes(cmd)
	addIdentityFlag(cmd)
	addRecipientFlags(cmd, "the undo file")
	f := cmd.Flags()
	f.BoolVar(&r.allowForeign, "allow-foreign", false, "take the backup of another cluster although this one has services or configurations")
	f.Bool(keepAccountsFlag, false, "keep the cluster's users, permissions, tokens and revocations (default: with its own backup, unless --exact)")
	f.BoolVar(&r.exact, "exact", false, "also replace accounts, the instances of running clients and Dubbo's mappings, end newer drains and bring back ended ones")
	f.BoolVar(&r.ignoreMemory, "ignore-memory", false, "restore although it does not fit the memory of every member")
	f.StringVar(&r.undoFile, "undo-file", "", "new `file` for the present state, - for the standard output (default: before-restore-TIME.rcbak)")
	f.StringVar(&r.reason, "reason", "", "why, for the audit log")
	return cmd
}

const keepAccountsFlag = "keep-accounts"

// accountsChoice is nil if the user has left it to the default.
func accountsChoice(s *cli.Session) *bool {
	if !s.Cmd.Flags().Changed(keepAccountsFlag) {
		return nil
	}
	keep, _ := s.Cmd.Flags().GetBool(keepAccountsFlag)
	return &keep
}

// saveUndo asks for confirmation and saves the present state. It returns the name of that file.
func (r *restorer) saveUndo(ctx context.Context, s *cli.Session, b loaded) (string, error) {
	recipients, err := recipientsOf(s)
	if err != nil {
		return "", err
	}
	extension, keyArgs := archive.Extension, []string(nil)
	if len(recipients) > 0 {
		extension, keyArgs = extension+agefile.Extension, []string{"--" + identityFlag, "KEY-FILE"}
	} else if b.Encrypted {
		identity, _ := s.Cmd.Flags().GetString(identityFlag)
		recipients, extension, keyArgs = b.opener, extension+agefile.Extension, []string{"--" + identityFlag, identity}
	}
	undo := cmp.Or(r.undoFile, "before-restore-"+time.Now().UTC().Format("20060102T150405.000Z")+extension)
	if _, err := os.Lstat(undo); err == nil && !isStream(undo) {
		return "", cli.Usagef("--undo-file %s exists: name a new file", undo)
	}
	if err := reachable(ctx, s, false); err != nil {
		return "", err
	}
	live, outlined, err := fetchOutline(ctx, s)
	if err != nil {
		return "", fmt.Errorf("nothing was restored, because the present state could not be compared: %w", err)
	}
	if err := r.confirm(ctx, s, b, live.Manifest, outlined); err != nil {
		return "", err
	}
	if live.isCurrent(ctx, s) {
		err = create(s, undo, func(to io.Writer) error { return live.write(to, recipients) })
	} else { // the undo must not lose what was written during the comparison or the question
		_, err = save(ctx, s, undo, recipients)
	}
	if err != nil {
		return "", fmt.Errorf("nothing was restored, because the present state could not be saved (--undo-file): %w", err)
	}
	if isStream(undo) {
		s.Note("to undo, give the backup that went into the pipe to: %s", s.CommandLine(slices.Concat([]string{"backup", "restore", standard, "--yes"}, r.undoFlags(), keyArgs)...))
	} else {
		s.Note("to undo: %s", s.CommandLine(slices.Concat([]string{"backup", "restore", undo}, r.undoFlags(), keyArgs)...))
	}
	return undo, nil
}

// undoFlags make the undo replace what this restore replaces, and no more.
func (r *restorer) undoFlags() (flags []string) {
	if r.exact {
		flags = append(flags, "--exact")
	}
	if !r.keepsAccounts {
		flags = append(flags, "--keep-accounts=false")
	} else if r.exact {
		flags = append(flags, "--keep-accounts")
	}
	if r.ignoreMemory {
		flags = append(flags, "--ignore-memory")
	}
	return flags
}

// query always says what the plan does with the accounts, because a 1.4.0 node has another default.
func (r *restorer) query() url.Values {
	return api.Query("allowForeign", strconv.FormatBool(r.allowForeign), "keepAccounts", strconv.FormatBool(r.keepsAccounts),
		"exact", strconv.FormatBool(r.exact), "ignoreMemory", strconv.FormatBool(r.ignoreMemory), "reason", r.reason)
}

func (r *restorer) run(ctx context.Context, s *cli.Session, b loaded, file *io.SectionReader) error {
	if yes, _ := s.Cmd.Flags().GetBool("yes"); !yes && (b.File == standard || b.File == "/dev/stdin") {
		return cli.Usagef("the standard input holds the backup, so nobody can confirm: pass --yes")
	}
	b = b.restorable()
	undo, err := r.saveUndo(ctx, s, b)
	if err != nil {
		return err
	}
	result := struct {
		apiv1.RestoreResult
		UndoFile string `json:"undoFile"`
	}{UndoFile: undo}
	progress := s.Progress("restoring")
	err = s.API.Do(ctx, api.Request{
		Method: http.MethodPost, Path: api.Path("backup", "restore"), Timeout: transferTimeout,
		Query: r.query(),
		Upload: func() (io.ReadCloser, error) {
			return io.NopCloser(io.TeeReader(io.NewSectionReader(file, 0, file.Size()), progress.OfBytes(file.Size()))), nil
		},
	}, &result)
	progress.End()
	if err != nil {
		return err
	}
	if result.KeptLive {
		s.Note("the cluster kept the instances of running clients and Dubbo's mappings")
	}
	if result.LeftOut > 0 {
		s.Note("left out %s of services whose fallback has available instances: %s", output.Count(result.LeftOut, "ephemeral instance"), someServices(result.LeftOutAmong))
	}
	if result.DroppedDrafts > 0 {
		s.Note("dropped %s of configurations, since backups hold none: their authors must make them again", output.Count(result.DroppedDrafts, "draft"))
	}
	if len(result.MemoryUnknown) > 0 {
		s.Note("the memory of %s is unknown, so the backup may not fit there: check with `rollcall members`", strings.Join(result.MemoryUnknown, ", "))
	}
	switch {
	case result.KeptAccounts && r.expectsAccounts(s, result.RestoreResult):
		s.Note("the backup has no administrator with a chosen password, so the cluster kept its own accounts")
	case result.KeptAccounts:
		s.Note("the cluster kept its accounts, tokens and revocations")
	case b.outline.LacksSigningKey() && b.Users > 0:
		s.Note("the users are now those of the backup, and admin has kept its password")
	case b.Users > 0:
		s.Note("the accounts and passwords are now those of the backup: you may have to log in again")
	}
	if result.Revived != nil {
		fmt.Fprintln(s.Cmd.ErrOrStderr(), revivals(result.Revived))
	}
	noteSigningKey(s, r.credentials, b.ClusterID)
	return done(s, undo, result, "restored %s: %s", b.File, b.summary())
}

// expectsAccounts reports whether the command line stands for a restore of the backup's accounts.
func (r *restorer) expectsAccounts(s *cli.Session, result apiv1.RestoreResult) bool {
	if keep := accountsChoice(s); keep != nil {
		return !*keep
	}
	return r.exact || !archive.IsOwn(result.Restored.ClusterID, result.Replaced.ClusterID)
}

func (r *restorer) confirm(ctx context.Context, s *cli.Session, b loaded, now archive.Manifest, live *outline.Outline) error {
	if now.Level < command.MinServingLevel { // such a cluster restores by other rules than the plan shows
		return fmt.Errorf("nothing was restored: the cluster is at feature level %d, and this command needs %d; "+
			"finish its upgrade, or use the binary of its nodes", now.Level, command.MinServingLevel)
	}
	fmt.Fprintln(s.Cmd.ErrOrStderr(), comparison(ownCounts(ctx, s, now, b)))
	if err := archive.CheckOrigin(b.BackupContents, now.BackupContents); err != nil && !r.allowForeign {
		return err
	}
	asked := apiv1.RestoreOptions{Exact: r.exact, KeepAccounts: accountsChoice(s)}
	changes := outline.Compare(live, b.outline, outline.Restore{Exact: r.exact, Asked: asked, NowMs: now.Created.UnixMilli(), Saved: b.state})
	if changes.Refusal != nil {
		return fmt.Errorf("nothing was restored: %w", changes.Refusal)
	}
	if !changes.None() || changes.Skips() || changes.ReplacesDrains() {
		fmt.Fprint(s.Cmd.ErrOrStderr(), "\n", listChanges(changes), "\n")
	}
	r.keepsAccounts, r.credentials = changes.KeepsAccounts, changes.Credentials
	r.warn(s, now, b, changes)
	warnOfEndedFailovers(s, changes)
	warnOfSwitches(s, changes)
	warnOfEndedLogins(s, changes.Credentials)
	warnOfLostTokens(ctx, s, changes.LostTokens)
	warnOfLostDrafts(ctx, s, b.BackupContents, now.BackupContents)
	if r.exact {
		return s.Confirm("Replace everything in the cluster by the backup?")
	}
	return s.Confirm("Restore the backup, and keep the instances of running clients?")
}

func (r *restorer) warn(s *cli.Session, now archive.Manifest, b loaded, changes outline.Changes) {
	if r.exact {
		s.Note("with --exact, consumers lose the providers that registered since the backup until those register again, and Dubbo's newer mappings are deleted")
	}
	if changes.ReplacesDrains() {
		s.Note("this exact restore ends %s and brings back %d, as listed above", output.Count(len(changes.EndedDrains), "drain"), len(changes.RevivedDrains))
	}
	if changes.EndsHold {
		s.Note("this ends empty-cluster protection: clients that have cached configurations take the backup's contents, even if theirs " +
			"are newer, and they delete those that the backup lacks. No undo brings these back; `rollcall configs hold` names them")
	}
	if changes.KeepsHold && len(changes.Deleted) > 0 {
		s.Note("the backup has no configurations, so empty-cluster protection stays on: listeners keep the deleted ones until `rollcall configs hold --release`")
	}
	noteSkippedAccounts(s, changes)
	if changes.ReplacesAccounts {
		s.Note("accounts are replaced too, which undoes revocations since the backup; --keep-accounts avoids that")
	}
	if now.Configs > 0 && b.Level < command.LevelConfigs {
		s.Note("the backup is older than the configuration service, so the cluster keeps its configurations")
	}
}

func noteSkippedAccounts(s *cli.Session, changes outline.Changes) {
	if changes.SkipsAccounts {
		s.Note("the backup's accounts differ from the present ones, which a restore keeps: access that has ended does not return, " +
			"and newer access applies to the restored data. Check `rollcall accounts` and `rollcall tokens`, or pass --keep-accounts=false")
	}
}

// ownCounts takes the services that only borrow out of both counts, and the cluster's mirrors out of its own, since a restore neither gains nor loses them.
func ownCounts(ctx context.Context, s *cli.Session, now archive.Manifest, b loaded) (live, backup archive.Manifest) {
	all, err := api.List[apiv1.Service](ctx, s.API, api.Path("services"), nil)
	if err == nil { // otherwise both include them; a count must not stop a restore
		now.Services -= len(all) - len(slices.DeleteFunc(all, api.OnlyBorrows))
		b.Services -= b.onlyBorrowed()
	}
	namespaces, _ := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	for _, n := range namespaces {
		if n.Mirror != nil {
			now.Services, now.Instances = now.Services-n.Services, now.Instances-n.Instances
			s.Note("namespace %s is a mirror: a restore leaves its instances as they are, and they are not counted", n.ID)
		}
	}
	return now, b.Manifest
}

func comparison(now, backup archive.Manifest) string {
	return strings.TrimSpace(output.Render(func(t *output.Text) {
		t.Row("WHAT", "CLUSTER", "BACKUP")
		t.Row("cluster id", now.ClusterID, backup.ClusterID)
		t.Row("as of", now.Created, backup.Created)
		t.Row("services", now.Services, backup.Services)
		t.Row("instances", now.Instances, backup.Instances)
		t.Row("configurations", now.Configs, backup.Configs)
		t.Row("users", now.Users, backup.Users)
		t.Row("digest", now.Digest, backup.Digest)
	}))
}

func revivals(r *apiv1.RevivedAccounts) string {
	return strings.TrimSpace(output.Render(func(t *output.Text) {
		t.Line("The restore brought these back. Revoke what must not work:")
		rows := func(what string, names []string) {
			for _, name := range names {
				t.Row(what, name)
			}
		}
		rows("user", r.Users)
		rows("old password and logins of", r.Passwords)
		rows("logged-out logins of", r.Logins)
		rows("token", r.Tokens)
		rows("role", r.Roles)
		rows("permission", r.Permissions)
	}))
}
