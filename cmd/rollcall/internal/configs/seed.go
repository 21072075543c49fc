package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// Seed is the configurations that serve --dev starts with: a folder as for apply, or a file as for import.
// Saved contexts and the variables of remote commands do not apply to it.
type Seed struct {
	Path    string
	session session
	// One of these is nil.
	folder *folder
	file   *source
}

// ReadSeed reads PATH or NAMESPACE=PATH. It fails unless all of it can be taken, as far as that shows without a node.
func ReadSeed(cmd *cobra.Command, value string) (*Seed, error) {
	namespace, path, err := splitSeed(value)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	s := session{Session: &cli.Session{Cmd: cmd}, namespace: cmp.Or(namespace, registry.DefaultNamespace), warned: map[warning]bool{}}
	seed := &Seed{Path: path, session: s}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		seed.folder, err = s.readFolder(cmd.Context(), path)
		return seed, err
	}
	if seed.file, err = s.readSource(cmd.Context(), path, selection{}.wants); err != nil {
		return nil, err
	}
	if namespace != "" && !seed.file.zip {
		return nil, cli.Usagef("a dump or a backup has its own namespaces: leave out %s=", namespace)
	}
	entries, skipped := seed.file.entries(selection{}, true)
	if len(entries)+len(skipped) == 0 && !seed.file.dump {
		return nil, cli.Usagef("it holds no configuration")
	}
	for _, item := range skipped {
		err = errors.Join(err, cli.Usagef("%s: %s", item.Name, item.Reason))
	}
	if err != nil {
		err = errors.Join(err, errors.New("a seed is taken whole: to use the rest of this file, start without it and run rollcall configs import"))
	}
	return seed, err
}

// splitSeed takes a value for a path if there is such a file, or if what precedes its = is a part of a path.
func splitSeed(value string) (namespace, path string, err error) {
	namespace, path, named := strings.Cut(value, "=")
	if _, err := os.Stat(value); err == nil || !named || strings.ContainsAny(namespace, `/\`) {
		namespace, path, named = "", value, false
	}
	if input.Trim(path) == "" || named && namespace == "" {
		return "", "", errors.New("must be PATH or NAMESPACE=PATH, and neither may be empty")
	}
	if named {
		if err := config.ValidateNamespace(namespace); err != nil {
			return "", "", err
		}
	}
	path, err = input.Path(path)
	return namespace, path, err
}

// Store publishes the seed over what the node at an address has, and returns the number of its contents.
// It prints their warnings, and stores nothing if the node refuses any.
func (seed *Seed) Store(ctx context.Context, address string) (stored int, err error) {
	s := seed.session
	if s.API, err = api.New(api.Config{Addrs: []string{address}, Timeout: time.Minute}); err != nil {
		return 0, err
	}
	defer s.API.Close()
	var entries []entry
	var records []registry.Namespace
	if seed.folder != nil {
		entries, err = s.folderEntries(ctx, seed.folder, false)
	} else {
		entries, _ = seed.file.entries(selection{}, true) // ReadSeed has found that none is skipped
		s.noteLostTags(seed.file, selection{})
		records, err = s.missingRecords(ctx, seed.file, selection{})
	}
	if err != nil {
		return 0, err
	}
	b, err := s.planBatch(ctx, entries)
	if err != nil {
		return 0, err
	}
	for _, stop := range b.planned.Stops {
		if stop.Name == apiv1.WarnSimilarNamespace { // nobody can listen yet, so the others do not apply
			return 0, errors.New(stop.Message)
		}
	}
	for i, e := range b.entries {
		b.entries[i].change.Force = true // the plan has checked the syntax, which is most of the time of a start
		if e.step.Outcome == apiv1.StepRefused {
			err = errors.Join(err, fmt.Errorf("%s: %w", cmp.Or(e.label, b.nameOf(e)), refusalOf(e.step)))
		} else {
			// Nobody can listen before the node has started.
			e.step.Warnings = slices.DeleteFunc(e.step.Warnings, func(w apiv1.ConfigWarning) bool { return w.Code == apiv1.WarnNoListener })
			s.noteStep(cmp.Or(e.label, seed.Path+": "+b.nameOf(e)), e.step)
		}
	}
	if err != nil {
		return 0, err
	}
	if _, err := b.commitAll(ctx); err != nil {
		return 0, err
	}
	return len(entries), s.createRecords(ctx, records)
}
