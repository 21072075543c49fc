package configs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newDiff() *cobra.Command {
	cmd := &cobra.Command{
		Use: "diff [NAME] [REVISION] [REVISION|GRAY]", Short: "Compare revisions, namespaces, clusters, or the cluster with files",
		Long: "Print the differences of contents as a unified diff. The exit code is 7 if there are any.\n" +
			"--to-context leaves out the metadata and mappings that Dubbo generates, unless NAME or -g mapping asks for them.",
		Example: `  rollcall configs diff shop.yaml                      # the last content that differs to the present one
  rollcall configs diff shop.yaml 120                  # revision 120 to the present one
  rollcall configs diff shop.yaml 120 135
  rollcall configs diff shop.yaml beta                 # the present one to a gray content: what promote would do
  rollcall configs diff shop.yaml -f shop.yaml
  rollcall configs diff -f ./configs                   # what apply --prune would do
  rollcall configs diff -n staging --to-namespace prod
  rollcall configs diff -A --context east --to-context west`,
		ValidArgsFunction: cli.Positional(cli.Complete(completeNames)),
	}
	path := cmd.Flags().StringP("file", "f", "", "compare with this file, or without NAME with this folder")
	other := cmd.Flags().String("to-namespace", "", "compare with the namespace of this `id`")
	cluster := cmd.Flags().String("to-context", "", "compare with the saved cluster of this `name`; addresses and credentials in flags and variables do not apply to it")
	cli.CompleteFlag(cmd, "to-context", cli.CompleteContexts)
	all := cmd.Flags().BoolP(allNamespacesFlag, "A", false, "with --to-context: compare all namespaces")
	cli.AddAllow(cmd, cli.StopHiddenLink)
	addShowSecrets(cmd)
	gray := addGray(cmd, "compare with the gray content of this `name`", "to-namespace", "to-context")
	cli.CompleteFlag(cmd, "to-namespace", cli.CompleteNamespaces())
	return scoped(cmd, func(ctx context.Context, s session, args []string) (err error) {
		var (
			k           apiv1.ConfigKey
			differences []difference
		)
		if len(args) > 0 {
			if k, err = s.key(args[0]); err != nil {
				return err
			}
		}
		if last := len(args) - 1; last > 0 && !isNumber(args[last]) {
			args = args[:last] // it has become --gray
		}
		fitsGray := *gray != "" && len(args) > 0 && len(args) <= 2
		switch {
		case cmd.Flags().Changed("file") && cmd.Flags().Changed("to-namespace"):
			return cli.Usagef("--file and --to-namespace do not go together")
		case cmd.Flags().Changed("gray") && !fitsGray:
			return cli.Usagef("--gray needs the name of a gray content, NAME and at most one revision")
		case cmd.Flags().Changed("to-context") && (*cluster == "" || *path != "" || len(args) > 1):
			return cli.Usagef("--to-context needs the name of a context, and does not go with --file or revisions")
		case *all && (*cluster == "" || len(args) > 0 || cmd.Flags().Changed("namespace") || cmd.Flags().Changed("to-namespace")):
			return cli.Usagef("--%s needs --to-context, and does not go with NAME, -n or --to-namespace", allNamespacesFlag)
		case *cluster != "":
			return s.diffClusters(ctx, *cluster, cmp.Or(*other, s.namespace), k)
		case len(args) > 1 && *path+*other != "", len(args) == 0 && *path+*other == "":
			return cli.Usagef("diff needs NAME with up to two revisions, or -f, or --to-namespace, or --to-context: see %s --help", cmd.CommandPath())
		case *other != "":
			differences, err = comparePlaces(ctx, place{s, s.namespace, ""}, place{s, *other, ""}, k)
		case *path == "":
			differences, err = s.compareRevisions(ctx, k, args[1:], *gray)
		case len(args) == 0:
			var f *folder
			if f, err = s.readFolder(ctx, *path); err == nil {
				differences, err = s.compareFolder(ctx, f)
			}
		default:
			differences, err = s.compareFile(ctx, k, *path, *gray)
		}
		if err != nil {
			return err
		}
		if err := s.addDiffs(ctx, differences); err != nil {
			return err
		}
		return s.printDiffs(differences)
	})
}

func (s session) printDiffs(differences []difference) error {
	if s.Format != output.Table {
		if err := s.Print(differences, nil); err != nil {
			return err
		}
	} else if err := s.writeDiffs(s.W, differences...); err != nil {
		return err
	}
	if len(differences) > 0 {
		return cli.Exitf(cli.ExitDiffers, "differences in %s", output.Count(len(differences), "configuration"))
	}
	s.Note("No differences.")
	return nil
}

func (s session) compareFile(ctx context.Context, k apiv1.ConfigKey, path, gray string) ([]difference, error) {
	content, err := s.readContent(ctx, path)
	if err != nil {
		return nil, err
	}
	now, err := s.get(ctx, k, "gray", gray)
	stored := storedSide(k, now.Version)
	if gray == "" {
		stored.grays = now.Grays
	}
	s.noteGrays("", sides{k: stored})
	return compare(sides{k: stored}, sides{k: fileSide(file{path: fileName(path), content: content})}), err
}

// compareRevisions takes the last change for no revision, and the present formal content as the second of one.
// A gray content is the second, and without a revision the present formal content is the first.
func (s session) compareRevisions(ctx context.Context, k apiv1.ConfigKey, typed []string, gray string) ([]difference, error) {
	history, err := s.history(ctx, k)
	if err != nil {
		return nil, err
	}
	if len(typed) == 0 && gray == "" {
		replaced, err := lastDifferent(k, history)
		if err != nil {
			return nil, err
		}
		typed = []string{fmt.Sprint(replaced)}
	}
	var both [2]side
	if now, exists := present(history)[""]; exists {
		both[1] = storedSide(k, now)
	}
	if gray != "" {
		v, exists := present(history)[gray]
		if !exists {
			return nil, cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content %q", k, gray)
		}
		both = [2]side{both[1], storedSide(k, v)}
	}
	for i, text := range typed {
		revision, err := parseRevision(text)
		if err != nil {
			return nil, err
		}
		v, found := versionOf(history, revision)
		if !found {
			return nil, cli.Exitf(cli.ExitNotFound, "the history of configuration %s has no revision %d", k, revision)
		}
		both[i] = storedSide(k, v)
	}
	if len(typed) < 2 && gray == "" {
		now := present(history)
		delete(now, "")
		s.noteGrays("", sides{k: {key: k, grays: slices.SortedFunc(maps.Values(now), func(a, b apiv1.ConfigVersion) int { return cmp.Compare(a.Revision, b.Revision) })}})
	}
	return compare(sides{k: both[0]}, sides{k: both[1]}), nil
}
