package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// side is one of two things that are compared: a stored revision, a file, or with the zero value nothing.
type side struct {
	label, md5 string
	// A revision of key is read when its text is needed. A file has revision 0 and its content.
	key      apiv1.ConfigKey
	revision uint64
	content  string
	// cluster holds the revision. It is nil for the command's own.
	cluster *session
	// grays stay beside a formal content.
	grays []apiv1.ConfigVersion
}

func label(k apiv1.ConfigKey, revision uint64) string { return fmt.Sprintf("%s@%d", k, revision) }

func storedSide(k apiv1.ConfigKey, v apiv1.ConfigVersion) side {
	if v.Deleted {
		return side{}
	}
	return side{label: label(k, v.Revision), md5: v.MD5, key: k, revision: v.Revision}
}

func fileSide(f file) side {
	return side{label: f.path, md5: config.MD5(f.content), content: f.content}
}

// sides are keyed within one namespace, whichever they come from.
type sides map[apiv1.ConfigKey]side

// storedSides are the formal contents of a namespace.
func (s session) storedSides(ctx context.Context, namespace string) (sides, error) {
	stored, err := s.list(ctx, namespace)
	all := sides{}
	for _, c := range stored {
		if c.Formal != nil {
			one := storedSide(c.ConfigKey, *c.Formal)
			one.grays = c.Grays
			all[apiv1.ConfigKey{Namespace: s.namespace, Group: c.Group, DataID: c.DataID}] = one
		}
	}
	return all, err
}

// The values of difference.Action.
const (
	actionCreate = "create"
	actionUpdate = "update"
	actionDelete = "delete"
)

// difference is what it takes to get from one side to the other.
type difference struct {
	apiv1.ConfigKey
	Action string `json:"action"`
	// Diff is filled by addDiffs.
	Diff string `json:"diff,omitempty"`
	// Step is set in a plan.
	Step     *apiv1.ConfigStep `json:"step,omitempty"`
	from, to side
}

func compareKeys(a, b apiv1.ConfigKey) int { return config.Key(a).Compare(config.Key(b)) }

// compare lists the keys whose contents differ, in order. The result is not nil.
func compare(from, to sides) []difference {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(from)), maps.Keys(to))
	slices.SortFunc(keys, compareKeys)
	differences := []difference{}
	for _, k := range slices.Compact(keys) {
		d := difference{ConfigKey: k, Action: actionUpdate, from: from[k], to: to[k]}
		switch {
		case d.from.md5 == d.to.md5:
			continue
		case d.from.md5 == "":
			d.Action = actionCreate
		case d.to.md5 == "":
			d.Action = actionDelete
		}
		differences = append(differences, d)
	}
	return differences
}

// compareFolder lists what apply --prune would do.
func (s session) compareFolder(ctx context.Context, f *folder) ([]difference, error) {
	stored, err := s.storedSides(ctx, s.namespace)
	if err != nil {
		return nil, err
	}
	present, wanted := sides{}, sides{}
	for k, one := range f.files {
		present[k], wanted[k] = stored[k], fileSide(one)
	}
	for _, k := range s.withoutFile(f, stored) {
		present[k] = stored[k]
	}
	s.noteGrays("", present)
	return compare(present, wanted), nil
}

// noteGrays names the gray contents beside the formal ones that are compared.
func (s session) noteGrays(prefix string, compared sides) {
	for _, k := range slices.SortedFunc(maps.Keys(compared), compareKeys) {
		for _, v := range compared[k].grays {
			s.Note("%s%s also has the gray content %s, which is not compared: its clients (%s) get revision %d instead.",
				prefix, compared[k].key, v.Gray.Name, audience(*v.Gray), v.Revision)
		}
	}
}

func (s session) addDiffs(ctx context.Context, differences []difference) error {
	var stored []*side
	for i := range differences {
		for _, one := range []*side{&differences[i].from, &differences[i].to} {
			if one.md5 == "" {
				one.label = "/dev/null"
			} else if one.revision != 0 {
				stored = append(stored, one)
			}
		}
	}
	if err := s.readContents(ctx, stored); err != nil {
		return err
	}
	defer s.Progress("comparing").End()
	return api.Each(ctx, differences, func(_ context.Context, i int, d difference) error {
		diff, err := unified(d.from, d.to)
		differences[i].Diff = diff.String()
		return err
	})
}
