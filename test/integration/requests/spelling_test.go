package requests

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Each row is steps of "METHOD TARGET [BODY]", and what the last response contains. $NACOS and $NATIVE name the instance as an
// operator spells it, and $STORED is its registered text.
var spellingRows = []struct{ steps, want string }{
	{"GET /nacos/v1/ns/instance?$NACOS", "$STORED"},
	{"GET /nacos/v2/ns/instance?$NACOS", "$STORED"},
	{"GET /nacos/v3/admin/ns/instance?$NACOS", "$STORED"},
	{"GET /nacos/v1/ns/catalog/services?withInstances=false&pageNo=1&pageSize=500&instance=$IP:80", `"$SERVICE"`},
	{"GET /nacos/v2/ns/client/service/publisher/list?$NACOS", "$STORED"},
	{"GET /nacos/v3/admin/ns/client/service/publisher/list?$NACOS", "$STORED"},
	{"GET /api/v1/instance?$NATIVE", "$STORED"},
	{"GET /api/v1/instances?$NATIVE", "$STORED"},
	{"GET /api/v1/instances?service=$SERVICE&q=$IP", "$STORED"},
	{"GET /api/v1/instances?service=$SERVICE&q=$START", "$STORED"},
	{"GET /api/v1/instances?service=$SERVICE&q=$START*", "$STORED"},
	{"GET /api/v1/services?ip=$IP", `"$SERVICE"`},
	{"GET /api/v1/applications?ip=$IP", `"$SERVICE"`},
	{"GET /api/v1/events?$NATIVE", "$STORED"},
	{"GET /api/v1/explain?$NATIVE", `"returned":true`},
	{"GET /api/v1/drain/plan?$NATIVE", "$STORED"},
	{"PUT /nacos/v1/ns/instance?$NACOS&weight=7; $READ", `"weight":7`},
	{"PUT /nacos/v2/ns/instance?$NACOS&weight=7; $READ", `"weight":7`},
	{"PUT /nacos/v3/admin/ns/instance?$NACOS&weight=7; $READ", `"weight":7`},
	{"PATCH /nacos/v1/ns/instance?$NACOS&weight=7; $READ", `"weight":7`},
	{"PATCH /nacos/v2/ns/instance?$GROUPED&weight=7&enabled=true&metadata=k%3Dv; $READ", `"weight":7`},
	{"PUT /nacos/v3/admin/ns/instance/partial?$NACOS&weight=7; $READ", `"weight":7`},
	{"PUT /nacos/v1/ns/health/instance?$NACOS&healthy=false; $READ", `"healthy":false`},
	{"PUT /nacos/v2/ns/health/instance?$NACOS&healthy=false; $READ", `"healthy":false`},
	{"PUT /nacos/v3/admin/ns/health/instance?$NACOS&healthy=false; $READ", `"healthy":false`},
	{"PUT /nacos/v1/ns/instance/metadata/batch?$BATCH; $READ", `"k":"v"`},
	{"PUT /nacos/v2/ns/instance/metadata/batch?$BATCH; $READ", `"k":"v"`},
	{"PUT /nacos/v3/admin/ns/instance/metadata/batch?$BATCH; $READ", `"k":"v"`},
	{"DELETE /nacos/v1/ns/instance?$NACOS; $READ", "not_found"},
	{"DELETE /nacos/v2/ns/instance?$NACOS; $READ", "not_found"},
	{"DELETE /nacos/v3/admin/ns/instance?$NACOS; $READ", "not_found"},
	{"DELETE /nacos/v3/admin/ns/instance?$NACOS&clusterName=other; $READ", "not_found"},
	{"DELETE /api/v1/instance?$NATIVE; $READ", "not_found"},
	{"PUT /api/v1/drain?$NATIVE; $READ", `"enabled":false`},
	{`PUT /api/v1/override?$NATIVE {"weight":7}; $READ`, `"weight":7`},
	{"PUT /api/v1/drain?$EXACT; GET /api/v1/override?$NATIVE", "$STORED"},
	{"PUT /api/v1/drain?$EXACT; DELETE /api/v1/drain?$NATIVE; GET /api/v1/override?$EXACT", "not_found"},
	{"DELETE /api/v1/instance?$EXACT; PUT /api/v1/drain?$EXACT; DELETE /api/v1/override?$NATIVE; GET /api/v1/override?$EXACT", "not_found"},
	// A client goes by its own text, and an exact match goes first.
	{"DELETE /nacos/v3/client/ns/instance?$NACOS; $READ", `"ip":"$STORED"`},
	{"POST /nacos/v1/ns/instance?$NACOS; DELETE /api/v1/instance?$NATIVE; $READ", `"ip":"$STORED"`},
}

const registerForSpelling = `POST /nacos/v3/admin/ns/instance?serviceName=$SERVICE&ip=$STORED&port=80&ephemeral=false; ` +
	`PUT /api/v1/service/cluster?service=$SERVICE&cluster=DEFAULT {"checker":{"type":"NONE"}}; `

func TestSpelling_EveryRouteOfOperatorsFindsAnAddressByValue(t *testing.T) {
	for stored, typed := range map[string]string{"[fd00:0:0:0:0:0:0:5]": "fd00::5", "::ffff:127.0.0.5": "127.0.0.5", "LocalHost": "localhost"} {
		memnet.Test(t, func(t *testing.T) {
			c := cluster.Start(t, 1, nil)
			m := c.Leader()
			c.Until("the newest feature level", func() bool { return m.Node.State().FeatureLevel() == codec.Level })
			for i, row := range spellingRows {
				names := spellingNames(fmt.Sprint("s", i), stored, typed)
				got := takeSteps(t, m, names.Replace(registerForSpelling+row.steps))
				if want := names.Replace(row.want); !strings.Contains(got, want) {
					t.Errorf("%s for %s: want %s in %.200s", row.steps, stored, want, got)
				}
			}
		})
	}
}

func spellingNames(service, stored, typed string) *strings.Replacer {
	at := service + "&port=80&ip="
	targets := url.QueryEscape(`[{"ip":"` + typed + `","port":80,"ephemeral":false}]`)
	return strings.NewReplacer("$SERVICE", service, "$STORED", stored, "$IP", typed, "$START", typed[:len(typed)-1],
		"$NACOS", "ephemeral=false&serviceName="+at+typed, "$GROUPED", "serviceName=DEFAULT_GROUP@@"+at+typed,
		"$NATIVE", "service="+at+typed, "$EXACT", "service="+at+stored, "$READ", "GET /api/v1/instance?service="+at+stored,
		"$BATCH", "serviceName="+service+"&metadata=k%3Dv&instances="+targets)
}

func takeSteps(t *testing.T, m *cluster.Member, steps string) (last string) {
	for step := range strings.SplitSeq(steps, "; ") {
		method, rest, _ := strings.Cut(step, " ")
		target, body, _ := strings.Cut(rest, " ")
		a, err := m.Call(method, target, body, "Content-Type: application/json")
		if err != nil || method != http.MethodGet && a.Status != http.StatusOK {
			t.Errorf("%s: %v, %v", step, a, err)
		}
		last = a.Body
	}
	return last
}
