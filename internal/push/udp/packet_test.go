package udp

import "testing"

func FuzzParseAck(f *testing.F) {
	for _, s := range []string{`{"type":"push-ack","lastRefTime":"123","data":""}`, `{"type":"push-ack","lastRefTime":123}`, `{"type":"unknown-ack"}`, `{`, `{"type":"push-ack","lastRefTime":-1}`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if stamp, ok := ParseAck(b); stamp < 0 || stamp != 0 && !ok {
			t.Errorf("%q gives %d, %t", b, stamp, ok)
		}
	})
}
