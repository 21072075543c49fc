package message

import (
	"encoding/json"
	"reflect"
	"testing"
)

func directMessages() []any {
	return []any{new(InstanceRequest), new(ServiceQueryRequest), new(SubscribeRequest), new(Ack)}
}

// everyField has a value for each field of those messages.
const everyField = `{"headers":{},"module":"naming","namespace":"n","groupName":"g","serviceName":"s","type":"t",
	"cluster":"c","clusters":"a,b","healthyOnly":true,"subscribe":true,"requestId":7,"resultCode":200,
	"instance":{"instanceId":"i","ip":"127.0.0.2","port":80,"weight":1.5,"healthy":true,"enabled":false,
	"clusterName":"c","metadata":{"a":"\u00e9\n","b":1,"c":null},"ephemeral":true}}`

func TestDecodeDirect_ReadsEveryField(t *testing.T) {
	var filled func(v reflect.Value)
	filled = func(v reflect.Value) {
		for f, value := range reflect.Indirect(v).Fields() {
			if value.IsZero() {
				t.Errorf("%s of %s is not read", f.Name, v.Type())
			} else if f.Anonymous || value.Kind() == reflect.Pointer {
				filled(value)
			}
		}
	}
	for _, m := range directMessages() {
		if !decodeDirect([]byte(everyField), m) {
			t.Fatalf("%T is left to encoding/json", m)
		}
		filled(reflect.ValueOf(m))
	}
}

func FuzzDecodeDirect(f *testing.F) {
	for _, seed := range []string{
		everyField, `{"SERVICENAME":"a","serviceName":null}`, `{"ſerviceName":"a"}`, `{"type":"\ud83d"}`, `{"type":"a"}x`,
		`{"instance":{"ip":"a","metadata":{"a":"1"}},"instance":{"port":1e999,"metadata":{"b":"2"}}}`,
		`{"instance":{"metadata":null,"port":"80","healthy":"TRUE"}}`, `{"instance":null}`, `{"resultCode":null}`, "{\"type\":\"\xff\"}",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		wants := directMessages()
		for i, got := range directMessages() {
			if decodeDirect(body, got) {
				if err := json.Unmarshal(body, wants[i]); err != nil {
					t.Fatalf("%T was read, but: %v", got, err)
				}
			}
			if !reflect.DeepEqual(got, wants[i]) {
				t.Errorf("%+v, want %+v", got, wants[i])
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	for name, decode := range map[string]func([]byte, any) error{"direct": Decode, "reflection": json.Unmarshal} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := decode([]byte(everyField), new(InstanceRequest)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
