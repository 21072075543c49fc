package configplan

import (
	"cmp"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestObstacles_ABetaKeepsATagsTextOnlyFromItsClients(t *testing.T) {
	beta := &apiv1.ConfigGray{Name: "beta", Rule: "10.0.0.1,10.0.0.2"}
	step := apiv1.ConfigStep{Action: apiv1.ConfigPublish, Outcome: apiv1.StepCreated, MD5: "new", Gray: &apiv1.ConfigGray{Name: "tag_blue", Rule: "blue"}}
	found := Obstacles(step, apiv1.ConfigRollout{Listeners: []apiv1.ConfigListener{
		{Address: "10.0.0.1", Tag: "blue", Gray: beta}, {Address: "10.0.0.2", Gray: beta}, {Address: "10.0.0.3", Tag: "blue"},
	}})
	if len(found) != 1 || found[0].Message != "the gray content beta keeps the new text from the listeners at 10.0.0.1" {
		t.Errorf("got %+v", found)
	}
}

func TestCount_ABetaIsOutdatedForATagsTextThatCameAfterIt(t *testing.T) {
	key := config.NewKey("", "G", "a")
	for _, tagRevision := range []uint64{1, 3} {
		versions := []*config.Version{
			{Revision: tagRevision, Gray: config.Tag("blue"), MD5: config.MD5("new"), Value: config.Value{Content: "new"}},
			{Revision: 2, Gray: config.Beta("10.0.0.1"), MD5: config.MD5("trial"), Value: config.Value{Content: "trial"}},
		}
		slices.SortFunc(versions, func(a, b *config.Version) int { return cmp.Compare(a.Revision, b.Revision) })
		planner, _ := New(Options{Force: true}, nil)
		again := apiv1.ConfigChange{Action: apiv1.ConfigPublish, Group: "G", DataID: "a", Content: "new", Gray: &apiv1.ConfigGray{Name: "tag_blue", Rule: "blue"}}
		step, err := planner.Plan(Change{ConfigChange: again, Stored: config.Assemble(key, versions)})
		if err != nil {
			t.Fatal(err)
		}
		step.Count([]config.Client{{Address: "10.0.0.1", Tag: "blue"}})
		if stays := step.Stays(); len(stays) != 1 || stays[0].Outdated != (tagRevision == 3) {
			t.Errorf("the tag at revision %d: %+v", tagRevision, stays)
		}
	}
}
