package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
)

// maxNamesBytes keeps the URL of an export within what proxies take.
const maxNamesBytes = 6 << 10

// shelf is stored sides of one namespace, which one request can read.
type shelf struct {
	from  *session
	sides []*side
	bytes int // of their names in a URL
}

// readContents gives stored sides their contents.
func (s session) readContents(ctx context.Context, stored []*side) error {
	progress := s.Progress("reading").Of(len(stored), "content")
	defer progress.End()
	err := api.Each(ctx, s.shelve(stored), func(ctx context.Context, _ int, one *shelf) error {
		filled, err := one.export(ctx)
		progress.Add(filled)
		if errors.Is(err, api.ErrUnavailable) {
			return err
		}
		return nil // single reads get the rest, or say why not
	})
	if err != nil {
		return err
	}
	return api.Each(ctx, stored, func(ctx context.Context, _ int, one *side) error {
		if one.content != "" {
			return nil
		}
		c, err := cmp.Or(one.cluster, &s).get(ctx, one.key, "revision", fmt.Sprint(one.revision))
		one.content = c.Content
		progress.Add(1)
		return err
	})
}

func (s session) shelve(stored []*side) (all []*shelf) {
	type place struct {
		cluster   *api.Client
		namespace string
	}
	open := map[place]*shelf{}
	for _, one := range stored {
		from := cmp.Or(one.cluster, &s)
		at := place{from.API, one.key.Namespace}
		if open[at] == nil || open[at].bytes > maxNamesBytes {
			open[at] = &shelf{from: from}
			all = append(all, open[at])
		}
		open[at].sides = append(open[at].sides, one)
		open[at].bytes += len(url.QueryEscape(one.zipName() + ","))
	}
	return all
}

func (one *side) zipName() string { return one.key.Group + "/" + one.key.DataID }

// export fills in the sides that are the present formal contents, and counts them.
func (sh *shelf) export(ctx context.Context) (filled int, err error) {
	if len(sh.sides) <= 2 { // perhaps two revisions of one key
		return 0, nil
	}
	var names []string
	for _, one := range sh.sides {
		names = append(names, one.zipName())
	}
	packed, _, err := sh.from.export(ctx, api.Query("namespace", sh.sides[0].key.Namespace, "names", strings.Join(names, ",")))
	if err != nil {
		return 0, err
	}
	archive, err := configzip.Read(string(packed), configzip.Limits{Items: configzip.MaxItems, Bytes: configzip.MaxUnpacked})
	if err != nil {
		return 0, err
	}
	contents := map[string]string{}
	for _, item := range archive.Items {
		contents[item.Name()] = item.Content
	}
	for _, one := range sh.sides {
		if content := contents[one.zipName()]; config.MD5(content) == one.md5 {
			one.content = content
			filled++
		}
	}
	return filled, nil
}
