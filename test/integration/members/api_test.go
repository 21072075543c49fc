package members

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/test/cluster"
	"github.com/rollcall-io/rollcall/test/wait"
)

func TestAPI_StatusCodes(t *testing.T) {
	n := cluster.Start(t, 1, nil).Members()[0]
	own := fmt.Sprintf(`"%d"`, n.Node.State().Members().Get("n1").Revision)
	for _, tc := range []struct {
		target, ifMatch string
		want            int
	}{
		{"allow?id=n1", own, http.StatusOK},
		{"allow?id=n1", `"999999"`, http.StatusPreconditionFailed},
		{"allow?id=n1", "999999", http.StatusPreconditionFailed},
		{"allow?id=n1", `"0"`, http.StatusBadRequest},
		{"allow?id=n1", "soon", http.StatusBadRequest},
		{"remove", own, http.StatusBadRequest},
		{"remove?id=n2", own, http.StatusNotFound},
		{"remove?id=n1&force=true", own, http.StatusConflict},
	} {
		var got cluster.Answer
		wait.Until(t, "answer other than 503", func() bool {
			var err error
			got, err = n.Call(http.MethodPost, "/api/v1/members/"+tc.target, "", "If-Match: "+tc.ifMatch)
			return err == nil && got.Status != http.StatusServiceUnavailable
		})
		if got.Status != tc.want {
			t.Errorf("%+v: %+v", tc, got)
		}
	}
}
