package stamps

import (
	"bytes"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// afterHosts stands before the stamp in a rendered list. No other bracket follows it.
const afterHosts = `],"lastRefTime":`

// Shared is the part of a rendered list before its stamp, which is the same for all clients. It is the whole
// of a list that message.AppendList did not make.
func Shared(list []byte) []byte {
	at := bytes.LastIndexByte(list, ']')
	if at < 0 || !bytes.HasPrefix(list[at:], []byte(afterHosts)) {
		return list
	}
	return list[:at+len(afterHosts)]
}

// Put gives a stamp to the list in a result of message.List or message.Notify, and returns that payload. The first
// part of its More is then the Shared part of the list, which is neither copied nor modified.
func Put(p *payload.Payload, stamp int64) *payload.Payload {
	list := p.More[0]
	shared := Shared(list)
	if len(shared) == len(list) {
		return p
	}
	const usualDigits = 13
	rest := bytes.TrimLeft(list[len(shared):], "0123456789")
	tail := make([]byte, 0, usualDigits+len(rest)+len(p.More[1]))
	tail = strconv.AppendInt(tail, stamp, 10)
	tail = append(tail, rest...)
	p.More[0] = shared
	p.More[1] = append(tail, p.More[1]...)
	return p
}
