package nativeconfigs_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestChanges_BeyondOneWriteNameTheFieldAndTheLimit(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	node := cluster.StartCalm(t, 1, nil).Leader()
	post := func(n int, change apiv1.ConfigChange) (int, apiv1.Error) {
		var in apiv1.ConfigChanges
		for i := range n {
			change.DataID = fmt.Sprint(i)
			in.Changes = append(in.Changes, change)
		}
		body, _ := json.Marshal(in)
		resp, err := http.Post(node.HTTP+"/api/v1/configs/changes", "application/json", bytes.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		var got struct{ Error apiv1.Error }
		if err := json.NewDecoder(resp.Body).Decode(&got); err != nil {
			t.Fatal(err)
		}
		return resp.StatusCode, got.Error
	}
	refused := func(n int, change apiv1.ConfigChange, says string) {
		t.Helper()
		if status, e := post(n, change); status != http.StatusBadRequest || e.Code != apiv1.CodeInvalid || e.Field != "changes" || !strings.Contains(e.Message, says) {
			t.Errorf("%d times %s: %d, field %q: %s", n, change.Action, status, e.Field, e.Message)
		}
	}
	refused(3, apiv1.ConfigChange{Action: apiv1.ConfigPublish, Content: strings.Repeat("x", config.MaxContent)}, "limit of 5242880 (5 MiB)")

	gray, n := &apiv1.ConfigGray{Name: "beta", Rule: "10.0.0.1"}, config.MaxOps/2+1
	if status, e := post(n, apiv1.ConfigChange{Action: apiv1.ConfigPublish, Content: "x", Gray: gray}); status != http.StatusOK {
		t.Fatalf("%d %s", status, e.Message)
	}
	refused(n, apiv1.ConfigChange{Action: apiv1.ConfigPromote, Gray: gray}, "count as 4098, more than the limit of 4096")
}
