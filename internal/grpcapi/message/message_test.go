package message

import (
	"encoding/json"
	"errors"
	"math"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestDecode_IsLenient(t *testing.T) {
	for name, body := range map[string]string{
		"null":    `{"namespace":null,"serviceName":"a","instance":{"ip":"1.2.3.4","port":null,"weight":null,"healthy":null,"metadata":null,"unknown":{"x":[1]}},"headers":null}`,
		"texts":   `{"serviceName":"a","instance":{"ip":"1.2.3.4","port":"0","weight":"1.0","healthy":"TRUE","enabled":"true","metadata":{}}}`,
		"missing": `{"serviceName":"a","instance":{"ip":"1.2.3.4"}}`,
	} {
		var r InstanceRequest
		if err := Decode([]byte(body), &r); err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		spec, err := r.Instance.Spec(true, "app")
		want := registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "1.2.3.4"}, Ephemeral: true, Enabled: true, Healthy: true, Weight: 1, App: "app"}
		if err != nil || !spec.Equal(want) {
			t.Errorf("%s: %+v, %v", name, spec, err)
		}
	}
}

func TestSpec_NamesFieldAndValueOfWhatIsBad(t *testing.T) {
	for body, want := range map[string][2]string{
		`{"ip":"1.2.3.4","port":-1}`:           {"port", "-1"},
		`{"ip":"1.2.3.4","port":1.5}`:          {"port", "1.5"},
		`{"ip":"1.2.3.4","weight":20000}`:      {"weight", "20000"},
		`{"ip":"a b"}`:                         {"ip", "a b"},
		`{"ip":"1.2.3.4","clusterName":"a_b"}`: {"clusterName", "a_b"},
		`{"ip":"1.2.3.4","metadata":{"preserved.heart.beat.interval":"60000"}}`: {"preserved.heart.beat.timeout", "15000"},
	} {
		var i Instance
		if err := Decode([]byte(body), &i); err != nil {
			t.Fatal(err)
		}
		_, err := i.Spec(true, "")
		var e *registry.Error
		if !errors.As(err, &e) || e.Field != want[0] || e.Value != want[1] {
			t.Errorf("%s: %v", body, err)
		}
	}
}

func TestKey_OfAServiceAsClientsNameIt(t *testing.T) {
	for _, row := range []struct {
		in   Service
		want string // "" is refused
	}{
		{Service{ServiceName: "a"}, "public/DEFAULT_GROUP@@a"},
		{Service{Namespace: " ", ServiceName: "a", GroupName: "G"}, "public/G@@a"},
		{Service{Namespace: "dev", ServiceName: "G@@a", GroupName: "G"}, "dev/G@@a"},
		{Service{ServiceName: "G@@a"}, "public/G@@a"},
		{Service{ServiceName: "G@@a", GroupName: "H"}, ""},
		{Service{ServiceName: "G@@a@@b"}, ""},
		{Service{ServiceName: "@@a"}, ""},
		{Service{ServiceName: " "}, ""},
		{Service{ServiceName: "a b"}, ""},
	} {
		got, err := row.in.Key()
		if (err != nil) != (row.want == "") || err == nil && got.String() != row.want {
			t.Errorf("%+v: %s, %v", row.in, got, err)
		}
	}
}

func TestAppendString_IsJSON(t *testing.T) {
	for _, s := range []string{"", "a", `"\`, "\n\r\t\x00\x1f", "中文 ü 😀", "a\xffb", "<&>", "\u2028"} {
		var got string
		if err := json.Unmarshal(AppendString(nil, s), &got); err != nil {
			t.Errorf("%q: %v", s, err)
		} else if want := []rune(s); string(want) != got {
			t.Errorf("%q became %q", s, got)
		}
	}
}

func TestAppendDouble_HasAPointAndNoExponent(t *testing.T) {
	for v, want := range map[float64]string{0: "0.0", 1: "1.0", 2.5: "2.5", 10000: "10000.0", 0.01: "0.01", 1e-7: "0.0000001", math.Inf(1): "0.0", math.NaN(): "0.0"} {
		if got := string(appendDouble(nil, v)); got != want {
			t.Errorf("%v: %s", v, got)
		}
	}
}

// An answer of a failure has the form of its type, or clients fail on what is missing.
func TestTyped_FailuresHaveTheTypeOfTheirRequest(t *testing.T) {
	for request, answer := range Answers {
		p := Typed(request, ErrorInvalid, "bad")
		var got map[string]any
		if err := json.Unmarshal(p.Body, &got); err != nil {
			t.Fatal(err)
		}
		if p.Type != answer || got["resultCode"] != 500.0 || got["errorCode"] != 400.0 || got["success"] != false || got["message"] != "bad" {
			t.Errorf("%s: %s %v", request, p.Type, got)
		}
		if names, is := got["serviceNames"]; request == TypeServiceList && (!is || names == nil) {
			t.Error("serviceNames is null")
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"serviceName":"a","instance":{"ip":"1.2.3.4","port":"80","metadata":{"a":1}}}`))
	f.Add([]byte(`{"instance":[]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var r InstanceRequest
		if Decode(b, &r) != nil || r.Instance == nil {
			return
		}
		if spec, err := r.Instance.Spec(true, ""); err == nil {
			if _, err := registry.ValidateSpec(spec); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestDecode_NamesThePlaceOfAnErrorInTheTermsOfJSON(t *testing.T) {
	for body, want := range map[string]string{
		`{"instance":{"metadata":["a"]}}`:       "instance.metadata must be an object, not a list",
		`{"instance":"a"}`:                      "instance must be an object, not a string",
		`[]`:                                    "it must be an object, not a list",
		"{\"namespace\":\"a\"\n \"type\":\"\"}": "not valid JSON at line 2, column 2: invalid character after object key:value pair",
		"{} // a":                               "not valid JSON at line 1, column 4: invalid character '/' after top-level value",
	} {
		if err := Decode([]byte(body), new(InstanceRequest)); err == nil || err.Error() != "request body: "+want {
			t.Errorf("%s: got %v, want %s", body, err, want)
		}
	}
}
