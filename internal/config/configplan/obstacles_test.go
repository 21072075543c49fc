package configplan

import (
	"testing"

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
