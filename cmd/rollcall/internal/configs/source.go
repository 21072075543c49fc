package configs

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/nacosdump"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// source is what a zip, a dump or a backup holds.
type source struct {
	name string
	// zip has neither namespaces nor data keys. Its keys are in the session's namespace.
	zip bool
	// dump is one of Nacos' database, which may hold no configuration.
	dump bool
	// partial says that a selection has left out some of the file.
	partial bool
	// ops publish the contents, a formal one before its gray ones. They are not validated.
	ops     []config.Op
	unread  []unread
	records []registry.Namespace
	// notes name the tags that a configuration loses.
	notes map[config.Key]string
}

func (from *source) size() (bytes int) {
	for i := range from.ops {
		bytes += len(from.ops[i].Content)
	}
	return bytes
}

// unread is something in a file that gives no operation.
type unread struct {
	// key is zero if it is not known. label, unless empty, stands for it.
	key           config.Key
	gray          string
	label, reason string
}

func (u unread) name(withNamespace bool) string {
	if u.label != "" {
		return u.label
	}
	text := u.key.Group + "/" + u.key.DataID
	if withNamespace {
		text = u.key.String()
	}
	if u.gray != "" {
		text += " (gray content " + u.gray + ")"
	}
	return text
}

// readSource tells the kind of a file by its first bytes. Of a dump it holds only the wanted contents.
func (s session) readSource(ctx context.Context, path string, wanted func(config.Key) bool) (*source, error) {
	in := s.Cmd.InOrStdin()
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, cli.Usagef("%w", err)
		}
		defer f.Close()
		in = f
	} else if cli.IsTerminal(in) {
		return nil, cli.Usagef("the standard input is a terminal: pipe a file in, or name one")
	}
	buffered := bufio.NewReader(in)
	head, err := cli.Interruptible(ctx, func() ([]byte, error) { return buffered.Peek(backups.HeadSize) })
	defer s.Progress("reading").End() // only now, since a pipe's writer may have asked for a password
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil && err != io.EOF:
		return nil, cli.Usagef("%s: %w", fileName(path), err)
	case bytes.HasPrefix(head, []byte("PK")):
		return s.readZip(ctx, fileName(path), buffered)
	case !backups.Recognizes(string(head)):
		return s.readDump(ctx, fileName(path), buffered, wanted)
	}
	if f, opened := in.(*os.File); opened && path != "-" {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return s.readBackup(ctx, path, io.NewSectionReader(f, 0, info.Size()))
		}
	}
	return s.readBackup(ctx, fileName(path), buffered)
}

func (s session) readZip(ctx context.Context, name string, in io.Reader) (*source, error) {
	packed, err := readAll(ctx, in, name, configzip.MaxPacked)
	if err != nil {
		return nil, err
	}
	archive, err := configzip.Read(string(packed), configzip.Limits{Items: configzip.MaxItems, Bytes: configzip.MaxUnpacked, SkipBad: true})
	if err != nil {
		return nil, cli.Usagef("%s: %w", name, err)
	}
	from := &source{name: name, zip: true, notes: map[config.Key]string{}}
	for _, item := range archive.Items {
		op := item.Op(s.namespace, nil)
		from.ops, from.notes[op.Key] = append(from.ops, op), archive.Notes[item.Name()]
	}
	for _, ignored := range archive.Ignored {
		from.unread = append(from.unread, unread{key: config.Key(s.keyOfPath(ignored.Name)), label: ignored.Name, reason: ignored.Explain()})
	}
	return from, nil
}

func (s session) readDump(ctx context.Context, name string, in io.Reader, wanted func(config.Key) bool) (*source, error) {
	var dump *nacosdump.Dump
	_, err := cli.Interruptible(ctx, func() (_ []byte, err error) {
		dump, err = nacosdump.Read(in, wanted, nacosdump.DefaultLimits)
		return nil, err
	})
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, nacosdump.ErrNotDump):
		return nil, cli.Usagef("%s is not a zip, a rollcall backup or a SQL dump with Nacos' table config_info; "+
			"configs set publishes one file, and configs apply a folder", name)
	case err != nil:
		return nil, cli.Usagef("%s: %w", name, err)
	}
	from := &source{name: name, dump: true, ops: dump.Ops, records: dump.Namespaces, notes: map[config.Key]string{}}
	if dump.AILine > 0 {
		s.Note("%s has AI resources in tables, such as skills, prompts or the agents of Nacos 3.3, from line %d. They are not imported; "+
			"MCP servers and agent cards that are stored as configurations are.", name, dump.AILine)
	}
	for i := range from.ops {
		if op := &from.ops[i]; op.Tags != "" {
			op.Tags, from.notes[op.Key] = configzip.FitTags(op.Tags)
		}
	}
	for _, row := range dump.Skipped {
		u := unread{key: row.Key, gray: row.Gray, reason: fmt.Sprintf("line %d: %s", row.Line, row.Reason)}
		if row.Key == (config.Key{}) {
			u.label, u.reason = fmt.Sprint("line ", row.Line), row.Reason
		}
		from.unread = append(from.unread, u)
	}
	if n := len(dump.Mismatches); n > 0 {
		var lines []string
		for _, line := range dump.Mismatches {
			lines = append(lines, strconv.Itoa(line))
		}
		lines = slices.Compact(lines)
		s.Note("The md5 column disagrees with the content in %s, at line %s. The content is taken as it is written: "+
			"check it, unless it was edited in the file. A redirection in PowerShell garbles all but ASCII; use --result-file.",
			output.Count(n, "row"), cli.SomeOf(lines, len(lines), ", "))
	}
	return from, nil
}

func (s session) readBackup(ctx context.Context, name string, in io.Reader) (*source, error) {
	saved, err := backups.ReadConfigs(ctx, s.Session, name, in)
	if err != nil {
		return nil, err
	}
	s.Note("%s is a backup of cluster %s, taken at %s.", name, saved.Manifest.ClusterID, saved.Manifest.Created.UTC().Format(time.RFC3339))
	from := &source{name: name, records: slices.Collect(maps.Values(saved.Namespaces))}
	for c := range saved.Stored.Stored() {
		for _, v := range append([]*config.Version{c.Formal}, c.Grays...) {
			if v != nil {
				from.ops = append(from.ops, config.Op{Action: config.Put, Key: c.Key, Gray: v.Gray, Value: v.Value})
			}
		}
	}
	return from, nil
}
