package configs

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// undecided returns the flag for a proxy that makes the first node look like one of 1.4.0, which gives no stops and no verdicts.
func (f *fleet) undecided() string {
	node, err := url.Parse(f.nodes[0].HTTP)
	if err != nil {
		f.T.Fatal(err)
	}
	forward := clitest.Relay(node)
	forward.Transport = memnet.Client().Transport
	forward.ModifyResponse = func(response *http.Response) error {
		if path := response.Request.URL.Path; path != "/api/v1/configs/plan" && path != "/api/v1/configs/draft" {
			return nil
		}
		defer response.Body.Close()
		var plan map[string]json.RawMessage
		if err := json.NewDecoder(response.Body).Decode(&plan); err != nil {
			return err
		}
		for _, field := range []string{"stops", "strictStops", "waitStops", "questions", "errors", "lost"} {
			delete(plan, field)
		}
		body, err := json.Marshal(plan)
		response.Header.Del("Content-Length")
		response.Body = io.NopCloser(bytes.NewReader(body))
		return err
	}
	return f.through(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/api/v1/configs/rollouts" {
			w.WriteHeader(http.StatusNotFound)
		} else {
			forward.ServeHTTP(w, r)
		}
		return true
	})
}

func TestBaseline_ItsPlansStopAndItsWaitsFail(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		at := f.undecided()
		f.startSome(3, java)
		f.prints(plainSet+at, 0, "3 of 3 listeners up to date")
		f.prints("configs rollback orders.yaml --wait"+at, 0, "3 of 3 listeners up to date")
		f.Stdin = ""
		f.unchanged("configs delete orders.yaml"+at, cli.ExitFailure, "--yes")
		f.set("orders.yaml --gray-ips 10.0.0.1 --wait"+at, "v: 9")
		f.prints(plainSet+at, cli.ExitDiffers, "Published", "--allow leftover-beta")
		id := f.draft("configs promote orders.yaml --allow later-change")
		f.kill("10.0.0.1")
		time.Sleep(time.Second)
		for _, line := range []string{"configs promote orders.yaml --yes", "configs approve --yes " + id} {
			f.unchanged(line+at, cli.ExitDiffers, "--allow later-change,lost-canary")
		}
		f.Must("configs delete orders.yaml --gray beta --wait" + at)

		f.cluster.Isolate(f.nodes[2], cluster.Fault{Drop: true})
		time.Sleep(10 * time.Second)
		f.unchanged(setForAll+at, cli.ExitDiffers, "--allow absent-member")
		time.Sleep(2 * time.Minute)
		f.Must(setForAll + at)
	})
}
