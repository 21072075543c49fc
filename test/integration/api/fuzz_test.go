package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var hostile = []any{
	nil, true, false, 0, -1, 0.001, 65536, 1e308, uint64(math.MaxUint64), []any{}, []any{nil}, map[string]any{"": nil},
	"", " ", "*", "@@", "a@@", "@@a", "a@@b@@c", "..", "a/b", "%", "%zz", "a=b", "a,b", "\x00", "\xff\xfe", "\n",
	"<script>", "\u202e", "服务", "NaN", "Inf", "::1", "[::1]", "public", "admin", "1ns", "-5s", "2562047h",
	"0000-01-01T00:00:00Z", "9999-12-31T23:59:59-23:00", strings.Repeat("x", 300), strings.Repeat("é", 1100),
	map[string]any{"preserved.heart.beat.interval": "99999999999"}, map[string]any{"k": "\x00"},
}

// fuzzer makes mostly well-formed requests from the document, so that they reach the handlers.
type fuzzer struct{ *rand.Rand }

func (f fuzzer) oneIn(n int) bool { return f.IntN(n) == 0 }

func (f fuzzer) value(s *openapi3.Schema) any {
	switch {
	case f.oneIn(4):
		return hostile[f.IntN(len(hostile))]
	case len(s.Enum) > 0:
		return s.Enum[f.IntN(len(s.Enum))]
	case len(s.Properties) == 0:
		return exampleOf(s)
	}
	fields := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if slices.Contains(s.Required, name) || f.oneIn(3) {
			fields[name] = f.value(s.Properties[name].Value)
		}
	}
	if _, found := fields["password"]; found && !f.oneIn(40) {
		fields["password"] = "" // a usable password costs a bcrypt hash
	}
	return fields
}

func (f fuzzer) call(op operation) call {
	r, query := call{method: op.method}, url.Values{}
	for _, ref := range op.Parameters {
		p := ref.Value
		text := fmt.Sprint(f.value(p.Schema.Value))
		switch {
		case p.Name == "wait":
			query.Set(p.Name, "0s")
		case p.Name == "minIndex" || p.Name == "index" || p.Name == "Last-Event-ID": // a future index is a true 504
		case p.Required && f.oneIn(30), !p.Required && !f.oneIn(4):
		case p.In == "header":
			r.headers = append(r.headers, p.Name+": "+url.QueryEscape(text))
		default:
			query.Set(p.Name, text)
		}
	}
	r.target = op.path + "?" + query.Encode()
	if s := bodySchema(op); s != nil {
		r.body = string(must(json.Marshal(f.value(s))))
	}
	switch f.IntN(40) {
	case 0:
		r.target += "&%zz;&=&"
	case 1:
		r.body = r.body[:len(r.body)/2] + "\xff["
	case 2:
		r.headers = append(r.headers, "Content-Encoding: gzip", "Accept: ;q=+")
	case 3:
		r.headers = append(r.headers, "Content-Type: application/JSON ; a=b+c")
	}
	return r
}

// A 500 fails at once, a 503 or 504 unless an election explains it.
func TestFuzzedRequests_NeverGive5xx(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		requests := longform.Either(3000, 200_000)
		c := newClient(t, cluster.Start(t, 1, nil).Leader())
		seed(c)
		f, ops, statuses := fuzzer{rand.New(rand.NewPCG(1, 1))}, operations(), map[int]int{}
		costly := []string{"/openapi.json", "/backup", "/backup/manifest", "/diagnostics", "/verification"}
		for sent := 0; sent < requests; {
			op := ops[f.IntN(len(ops))]
			if slices.Contains(costly, op.path) && !f.oneIn(40) {
				continue
			}
			r := f.call(op)
			a := c.insist(r)
			if a.Status >= http.StatusInternalServerError {
				t.Fatalf("%.500v: %d %s", r, a.Status, a.Body)
			}
			statuses[a.Status]++
			sent++
		}
		t.Log("answers by status:", statuses)
		if statuses[http.StatusOK] < requests/5 || statuses[http.StatusBadRequest] < requests/5 {
			t.Error("the requests are too uniform to prove anything")
		}
	})
}
