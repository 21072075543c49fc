package diagnose

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// bundle is the content of a debug archive by file name.
type bundle map[string]string

func newDebug() *cobra.Command {
	return cli.Remote(&cobra.Command{
		Use:     "debug [FILE]",
		GroupID: cli.GroupCluster,
		Short:   "Write a zip archive for a bug report",
		Long: `Collect the status, the doctor's findings, digests, switches and recent events, and the settings,
metrics and goroutines of each member. The archive contains names and addresses, but no password,
token, key or metadata. What cannot be collected is listed in errors.txt. Add the logs yourself.`,
		Example: "  rollcall debug\n  rollcall debug incident.zip",
	}, func(ctx context.Context, s *cli.Session, args []string) error {
		file := cmp.Or(append(args, time.Now().UTC().Format("rollcall-debug-20060102-150405.zip"))...)
		b, err := collect(ctx, s)
		if err != nil {
			return err
		}
		if err := b.save(file); err != nil {
			return fmt.Errorf("%w: name another file", err)
		}
		result := struct {
			File     string   `json:"file"`
			Contents []string `json:"contents"`
		}{file, slices.Sorted(maps.Keys(b))}
		return s.Done(result, "Wrote %s with %s", file, output.Count(len(b), "file"))
	})
}

func collect(ctx context.Context, s *cli.Session) (bundle, error) {
	st, err := readStatus(ctx, s.API)
	if err != nil {
		return nil, err
	}
	b := bundle{}
	b.add("status.json", st)
	var d apiv1.Diagnostics
	err = b.fetch(ctx, s, survey("diagnostics", "details", "true"), &d)
	if api.Status(err) == http.StatusUnauthorized {
		return nil, err
	}
	if err == nil {
		b.addDiagnostics(st, d)
	}
	requests := []api.Request{survey("verification")}
	if st.Ready { // otherwise each of these would wait for the timeout
		requests = append(requests, local("switches"), local("namespaces"))
		b.addEvents(ctx, s)
	}
	for _, r := range requests {
		var answer json.RawMessage
		if b.fetch(ctx, s, r, &answer) == nil {
			b.add(path.Base(r.Path)+".json", answer)
		}
	}
	return b, ctx.Err()
}

// fetch records the error of a request in the bundle, and returns it.
func (b bundle) fetch(ctx context.Context, s *cli.Session, r api.Request, answer any) error {
	s.Note("Collecting %s", path.Base(r.Path))
	err := s.API.Do(ctx, r, answer)
	if err != nil {
		s.Note("  failed: %v", err)
		b["errors.txt"] += fmt.Sprintf("%s: %v\n", r.Path, err)
	}
	return err
}

func (b bundle) add(name string, v any) {
	raw, _ := json.MarshalIndent(v, "", "  ") // v was decoded from JSON
	b[name] = string(raw) + "\n"
}

func (b bundle) addDiagnostics(st status, d apiv1.Diagnostics) {
	for i, n := range d.Nodes {
		if n.Details != nil {
			dir := "node-" + url.PathEscape(n.ID) + "/"
			b.add(dir+"settings.json", n.Details.Settings)
			b[dir+"metrics.txt"], b[dir+"goroutines.txt"] = n.Details.Metrics, n.Details.Goroutines
			d.Nodes[i].Details = nil
		}
	}
	b.add("diagnostics.json", d)
	b["doctor.txt"] = output.Render(func(t *output.Text) { renderFindings(t, examine(st, d)) })
}

// addEvents leaves out the free text of events, which can quote metadata and reasons.
func (b bundle) addEvents(ctx context.Context, s *cli.Session) {
	var events apiv1.Feed[apiv1.Event]
	if b.fetch(ctx, s, local("events", "limit", "1000"), &events) == nil {
		for i := range events.Items {
			events.Items[i].Detail, events.Items[i].Summary = "", ""
		}
		b.add("events.json", events.Items)
	}
}

// save writes a new file with mode 0600, and leaves none after an error.
func (b bundle) save(file string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(b.write(f), f.Close()); err != nil {
		return errors.Join(err, os.Remove(file))
	}
	return nil
}

func (b bundle) write(to io.Writer) error {
	archive := zip.NewWriter(to)
	for _, name := range slices.Sorted(maps.Keys(b)) {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
		if err != nil {
			return err
		}
		if _, err := io.WriteString(w, b[name]); err != nil {
			return err
		}
	}
	return archive.Close()
}
