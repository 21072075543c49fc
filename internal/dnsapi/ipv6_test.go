package dnsapi

import "testing"

func TestAnswers_AnAddressInBracketsIsAnAddress(t *testing.T) {
	o := sample()
	o.State.(state).put("public", "g", "six", host("[::1]", 80, 1), host("::1", 80, 1))
	s := newServer(o)
	expect(t, s, "AAAA six.g.public.rollcall.", "NOERROR ::1")
	expect(t, s, "SRV _six._tcp.g.public.rollcall.", "NOERROR 1 10000 80 00000000000000000000000000000001.addr.rollcall.")
}
