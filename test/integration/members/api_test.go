package members

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestAPI_StatusCodes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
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
			var err error
			n.Retry(http.MethodPost, func() int {
				got, err = n.Call(http.MethodPost, "/api/v1/members/"+tc.target, "", "If-Match: "+tc.ifMatch)
				return got.Status
			})
			if err != nil || got.Status != tc.want {
				t.Errorf("%+v: %+v, %v", tc, got, err)
			}
		}
	})
}
