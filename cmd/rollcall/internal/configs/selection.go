package configs

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const fromNamespaceFlag, allNamespacesFlag = "from-namespace", "all-namespaces"

// selection is the part of a file that an import takes, and where it goes.
type selection struct {
	// from is empty for all namespaces, each of which then goes into its own.
	from, to string
	// chosenBy says what chose the target namespace; it is empty if nothing did.
	chosenBy string
	// names have no namespace. Without any, all are taken.
	names map[config.Key]bool
}

func addSelection(cmd *cobra.Command) {
	cmd.Flags().String(fromNamespaceFlag, "", "take this namespace `id` of a dump or backup; default: that of -n, or all")
	cmd.Flags().BoolP(allNamespacesFlag, "A", false, "take all namespaces of a dump or backup, although the context has a default one")
}

func (s session) selection(names []string) (sel selection, err error) {
	flags := s.Cmd.Flags()
	from, _ := flags.GetString(fromNamespaceFlag) // the getters fail only for unknown flags
	all, _ := flags.GetBool(allNamespacesFlag)
	switch {
	case s.group != "":
		return sel, cli.Usagef("import takes no -g: the file names the groups, and NAME may be GROUP/DATAID")
	case flags.Changed(fromNamespaceFlag) && from == "":
		return sel, cli.Usagef("--%s is empty: the default namespace is %s", fromNamespaceFlag, registry.DefaultNamespace)
	case all && (from != "" || flags.Changed("namespace")):
		return sel, cli.Usagef("--%s goes neither with -n nor with --%s", allNamespacesFlag, fromNamespaceFlag)
	case all:
	case flags.Changed("namespace"): // also an empty one, so that an unset variable does not mean all
		sel.chosenBy = "-n"
	case os.Getenv(cli.EnvNamespace) != "":
		sel.chosenBy = cli.EnvNamespace
	case s.Saved.Namespace != "":
		sel.chosenBy = "the context"
	}
	if sel.from, sel.to = from, from; sel.chosenBy != "" {
		sel.from, sel.to = cmp.Or(from, s.namespace), s.namespace
	}
	if err := config.ValidateNamespace(s.namespace); err != nil && !all {
		return sel, cli.Usagef("%w", err)
	}
	sel.names = map[config.Key]bool{}
	for _, text := range names {
		k, err := s.key(text)
		if err != nil {
			return sel, err
		}
		sel.names[nameOnly(config.Key(k))] = true
	}
	return sel, nil
}

func nameOnly(k config.Key) config.Key { return config.Key{Group: k.Group, DataID: k.DataID} }

func (sel selection) wants(k config.Key) bool {
	return (sel.from == "" || k.Namespace == sel.from) && (len(sel.names) == 0 || sel.names[nameOnly(k)])
}

func (sel selection) target(k config.Key) config.Key {
	k.Namespace = cmp.Or(sel.to, k.Namespace)
	return k
}

// narrow leaves of a file what is selected, and fails if any of that is not in it.
func (s session) narrow(from *source, sel selection) error {
	keys := from.keys()
	switch empty := len(keys)+len(from.unread) == 0; {
	case empty && from.zip:
		return cli.Usagef("the zip holds no configuration: it needs files named GROUP/DATAID")
	case empty && from.dump && sel.from == "", empty && from.dump && from.declares(sel.from):
		s.Note("%s holds no configuration.", from.name)
	case empty && from.dump:
		return cli.Exitf(cli.ExitNotFound, "%s holds no configuration, and no namespace with the id %s, which %s names. To take all its namespaces, use --%s",
			from.name, sel.from, s.namedBy(sel), allNamespacesFlag)
	case empty:
		return cli.Exitf(cli.ExitNotFound, "%s holds no configuration", from.name)
	case !from.zip:
		if err := s.checkNamespaces(from, keys, sel); err != nil {
			return err
		}
	case s.Cmd.Flags().Changed(fromNamespaceFlag) || s.Cmd.Flags().Changed(allNamespacesFlag):
		return cli.Usagef("a zip has no namespaces: leave out --%s and --%s, and name the target with -n", fromNamespaceFlag, allNamespacesFlag)
	}
	missing := maps.Clone(sel.names)
	for k := range keys {
		if sel.wants(k) {
			delete(missing, nameOnly(k))
		}
	}
	if len(missing) > 0 {
		return errMissing(from, keys, slices.MinFunc(slices.Collect(maps.Keys(missing)), config.Key.Compare), sel)
	}
	from.ops = slices.DeleteFunc(from.ops, func(op config.Op) bool { return !sel.wants(op.Key) })
	from.unread = slices.DeleteFunc(from.unread, func(u unread) bool { return u.key != config.Key{} && !sel.wants(u.key) })
	return nil
}

// declares reports whether a namespace exists in the file even without a configuration.
func (from *source) declares(id string) bool {
	return id == registry.DefaultNamespace || slices.ContainsFunc(from.records, func(n registry.Namespace) bool { return n.ID == id })
}

// keys are those of all contents, also of those that cannot be taken.
func (from *source) keys() map[config.Key]bool {
	keys := map[config.Key]bool{}
	for _, op := range from.ops {
		keys[op.Key] = true
	}
	for _, u := range from.unread {
		keys[u.key] = true
	}
	delete(keys, config.Key{})
	return keys
}

// checkNamespaces names the namespaces of a file, in a note or in the error if the selected one is not among them.
func (s session) checkNamespaces(from *source, keys map[config.Key]bool, sel selection) error {
	counts, names := map[string]int{}, map[string]string{}
	for k := range keys {
		counts[k.Namespace]++
	}
	if len(counts) == 0 {
		return nil // every row is skipped, with its reason
	}
	records := slices.DeleteFunc(slices.Clone(from.records), func(n registry.Namespace) bool { return counts[n.ID] == 0 })
	for _, n := range records {
		names[n.ID] = n.Name
	}
	var listed []string
	ids, meant := slices.Sorted(maps.Keys(counts)), "ID"
	for _, id := range ids {
		if name := names[id]; name == "" || name == id {
			listed = append(listed, fmt.Sprintf("%s (%d)", id, counts[id]))
		} else {
			listed = append(listed, fmt.Sprintf("%s (%d, named %q)", id, counts[id], name))
		}
		if len(ids) == 1 || strings.EqualFold(names[id], sel.from) {
			meant = id
		}
	}
	named := mistakes.NamespacesNamed(records, sel.from)
	has := fmt.Sprintf("%s has configurations in: %s", from.name, strings.Join(listed, ", "))
	switch {
	case sel.from == "" || len(ids) == 1 && ids[0] == sel.from:
		s.Note("%s.", has)
	case counts[sel.from] > 0:
		s.Note("%s. Only %s is taken, which %s names.", has, sel.from, s.namedBy(sel))
	case len(named) > 0:
		return cli.Exitf(cli.ExitNotFound, "%s\n%s is only the name of a namespace: use its id, %s.", has, sel.from, strings.Join(named, " or "))
	default:
		return cli.Exitf(cli.ExitNotFound, "%s\nIt has none in %s, which %s names. %s", has, sel.from, s.namedBy(sel), adviceOnNamespaces(sel, meant))
	}
	return nil
}

func (s session) namedBy(sel selection) string {
	if s.Cmd.Flags().Changed(fromNamespaceFlag) {
		return "--" + fromNamespaceFlag
	}
	return sel.chosenBy
}

func adviceOnNamespaces(sel selection, meant string) string {
	if sel.chosenBy == "" {
		return fmt.Sprintf("Use --%s %s.", fromNamespaceFlag, meant)
	}
	return fmt.Sprintf("To copy into %s, use -n %[1]s --%s %s. To keep the file's namespaces, use --%s instead.",
		sel.to, fromNamespaceFlag, meant, allNamespacesFlag)
}

// errMissing also says where the file has that dataId.
func errMissing(from *source, keys map[config.Key]bool, missing config.Key, sel selection) error {
	var elsewhere []string
	for k := range keys {
		if k.DataID == missing.DataID && from.zip {
			elsewhere = append(elsewhere, k.Group+"/"+k.DataID)
		} else if k.DataID == missing.DataID {
			elsewhere = append(elsewhere, k.Group+"/"+k.DataID+" in "+k.Namespace)
		}
	}
	text := fmt.Sprintf("%s has no %s/%s", from.name, missing.Group, missing.DataID)
	if sel.from != "" && !from.zip {
		text += " in " + sel.from
	}
	if slices.Sort(elsewhere); len(elsewhere) > 0 {
		text += "; it has " + cli.SomeOf(elsewhere, len(elsewhere), ", ")
	}
	return cli.Exitf(cli.ExitNotFound, "%s", text)
}
