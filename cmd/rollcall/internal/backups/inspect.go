package backups

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

// loaded is a backup file that passed every check.
type loaded struct {
	described
	state *registry.State
	// outline is nil unless withFile was asked for it.
	outline *outline.Outline
	// opener is the recipient whose key decrypted the file; none for a plain one.
	opener agefile.Recipients
}

// withFile makes an action that is given the verified backup of its first argument, and the
// plain text of the open file, so that it cannot be replaced meanwhile. outlined is read after the flags.
func withFile(outlined *bool, action func(context.Context, *cli.Session, loaded, *io.SectionReader) error) cli.Action {
	return func(ctx context.Context, s *cli.Session, args []string) error {
		f, closeFile, err := openBackup(ctx, s, args[0])
		if err != nil {
			return err
		}
		defer closeFile()
		plain, opener, err := decrypt(s, args[0], f)
		if err != nil {
			return err
		}
		progress := s.Progress("verifying")
		b, err := load(plain, *outlined)
		progress.End()
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		b.File, b.Bytes, b.Encrypted, b.opener = args[0], f.Size(), len(opener) > 0, opener
		return action(ctx, s, b, plain)
	}
}

func load(f *io.SectionReader, outlined bool) (b loaded, err error) {
	var file *archive.File
	if outlined {
		file, b.outline, err = outline.Open(f, f.Size())
	} else {
		file, err = archive.Open(f, f.Size())
	}
	if err != nil {
		return b, err
	}
	b.Manifest = file.Manifest
	b.state, err = file.Load()
	return b, err
}

// restorable takes the mirrors out of the counts, since a restore drops them. It needs the outline.
func (b loaded) restorable() loaded {
	for id := range b.outline.Mirrors() {
		dropped := tally{}.of(b.state.Services(id)...)
		b.Services, b.Instances = b.Services-dropped.Services, b.Instances-dropped.Instances
	}
	return b
}

func (b loaded) ownServices(namespace string) []*registry.Service {
	return slices.DeleteFunc(slices.Clone(b.state.Services(namespace)), (*registry.Service).OnlyBorrows)
}

func (b loaded) onlyBorrowed() (n int) {
	for _, id := range b.state.Namespaces() {
		n += len(b.state.Services(id)) - len(b.ownServices(id))
	}
	return n
}

// liveManifest describes what the cluster holds now.
func liveManifest(ctx context.Context, s *cli.Session) (m archive.Manifest, err error) {
	defer s.Progress("comparing").End()
	if err := reachable(ctx, s, false); err != nil {
		return m, err
	}
	err = s.API.Do(ctx, api.Request{Path: api.Path("backup", "manifest"), Timeout: transferTimeout}, &m)
	return m, err
}

// tally counts the instances of a namespace or of one service.
type tally struct {
	Namespace  string `json:"namespace"`
	Service    string `json:"service,omitempty"`
	Services   int    `json:"services"`
	Instances  int    `json:"instances"`
	Healthy    int    `json:"healthy"`
	Persistent int    `json:"persistent"`
}

func (t tally) of(services ...*registry.Service) tally {
	for _, svc := range services {
		t.Services++
		for _, in := range svc.Instances() {
			t.Instances++
			if in.Healthy {
				t.Healthy++
			}
			if !in.Ephemeral {
				t.Persistent++
			}
		}
	}
	return t
}

type inspection struct {
	described
	ByNamespace []tally `json:"byNamespace"`
	ByService   []tally `json:"byService,omitempty"`
	// Fallbacks has the sources of each, and OnlyBorrowed counts the services that exist only by them.
	Fallbacks    map[string][]string `json:"fallbacks,omitempty"`
	OnlyBorrowed int                 `json:"onlyBorrowed,omitempty"`
	// Mirrors has the link of each, by namespace.
	Mirrors map[string]string `json:"mirrors,omitempty"`
}

func inspectCommand() *cobra.Command {
	var services bool
	cmd := cli.Local(&cobra.Command{
		Use: "inspect FILE", Short: "Show what a backup contains, without a cluster",
		Example: "  rollcall backup inspect monday.rcbak\n  rollcall backup inspect monday.rcbak --services -o json",
	}, withFile(new(true), func(_ context.Context, s *cli.Session, b loaded, _ *io.SectionReader) error {
		found := inspection{described: b.described, ByNamespace: []tally{}, Fallbacks: b.outline.Fallbacks(), OnlyBorrowed: b.onlyBorrowed(), Mirrors: b.outline.Mirrors()}
		for _, id := range b.state.Namespaces() {
			all := b.ownServices(id)
			found.ByNamespace = append(found.ByNamespace, tally{Namespace: id}.of(all...))
			if !services {
				continue
			}
			for _, svc := range all {
				found.ByService = append(found.ByService, tally{Namespace: id, Service: svc.Key.Grouped}.of(svc))
			}
		}
		return s.Print(found, found.render)
	}))
	cmd.Flags().BoolVar(&services, "services", false, "list every service too")
	addIdentityFlag(cmd)
	return cmd
}

func (i inspection) render(t *output.Text) {
	t.Row("cluster", i.ClusterID)
	t.Row("taken", i.Created)
	t.Row("node", i.Node)
	t.Row("version", i.Version)
	t.Row("position", fmt.Sprintf("index %d, term %d, feature level %d", i.Index, i.Term, i.Level))
	t.Row("contents", i.summary())
	t.Row("sessions", i.Sessions)
	t.Row("users", i.Users)
	t.Row("configurations", i.Configs)
	for _, scope := range slices.Sorted(maps.Keys(i.Fallbacks)) {
		t.Row("fallback", scope+" to "+strings.Join(i.Fallbacks[scope], ","))
	}
	for _, id := range slices.Sorted(maps.Keys(i.Mirrors)) {
		t.Row("mirror", id+" by link "+i.Mirrors[id]+", which a restore leaves out")
	}
	if i.OnlyBorrowed > 0 {
		t.Row("fallback only", output.Count(i.OnlyBorrowed, "service")+", not counted below")
	}
	t.Line("")
	t.Row("NAMESPACE", "SERVICES", "INSTANCES", "HEALTHY", "PERSISTENT")
	for _, n := range i.ByNamespace {
		t.Row(n.Namespace, n.Services, n.Instances, n.Healthy, n.Persistent)
	}
	if len(i.ByService) > 0 {
		t.Line("")
		t.Row("NAMESPACE", "SERVICE", "INSTANCES", "HEALTHY", "PERSISTENT")
	}
	for _, s := range i.ByService {
		t.Row(s.Namespace, s.Service, s.Instances, s.Healthy, s.Persistent)
	}
}
