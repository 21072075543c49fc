package mux

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// The handshake runs on a channel. All lengths are fixed or bounded, and it is read without buffering, so that not one
// byte of what follows is swallowed:
//
//	dialling side   length, greeting, proof
//	accepting side  length, greeting, proof
//
// A proof is HMAC-SHA256 under the secret over the side, the channel's binding and all greetings
// so far. The dialling side authenticates first: a stranger who calls gets nothing to guess at.
const proofSize = sha256.Size

// errSecret has two causes, because a proof that fails does not show which of its inputs differs.
var errSecret = errors.New("another cluster secret, or a proxy between the nodes that ends TLS")

// RefusedError is the other node's refusal of a connection that has authenticated.
type RefusedError struct{ Reason string }

// Error is the refusal with its reason.
func (e *RefusedError) Error() string { return "peer refuses the connection: " + e.Reason }

// transcript is what both sides have seen of one handshake.
type transcript struct {
	secret []byte
	alt    []byte // unless empty, replaces secret if the other side has not used that
	seen   []byte
}

// proof covers the side and everything seen so far.
func (t *transcript) proof(side byte) []byte {
	m := hmac.New(sha256.New, t.secret)
	m.Write([]byte{side})
	m.Write(t.seen)
	return m.Sum(nil)
}

const (
	sideDial   = 'd'
	sideAccept = 'a'
)

// dialHandshake runs the dialling side and returns what the other side said of itself.
func dialHandshake(c channel, secret []byte, mine greeting) (greeting, error) {
	t := &transcript{secret: secret, seen: c.binding}
	if err := t.send(c, sideDial, mine); err != nil {
		return greeting{}, err
	}
	theirs, err := t.receive(c, sideAccept)
	if errors.Is(err, io.EOF) {
		return greeting{}, fmt.Errorf("closed by peer, perhaps for %w", errSecret)
	}
	if err != nil {
		return greeting{}, err
	}
	if theirs.refusal != "" {
		return theirs, &RefusedError{theirs.refusal}
	}
	return theirs, nil
}

// acceptHandshake runs the accepting side. judge looks at the authenticated greeting and
// makes the answer; an answer with a refusal is sent and then returned as an error.
func acceptHandshake(c channel, own Credentials, judge func(greeting) greeting) (greeting, error) {
	t := &transcript{secret: own.Secret, alt: own.AltSecret, seen: c.binding}
	theirs, err := t.receive(c, sideDial)
	if err != nil {
		return greeting{}, err
	}
	mine := judge(theirs)
	if err := t.send(c, sideAccept, mine); err != nil {
		return greeting{}, err
	}
	if mine.refusal != "" {
		return theirs, &RefusedError{mine.refusal}
	}
	return theirs, nil
}

func (t *transcript) send(c io.Writer, side byte, g greeting) error {
	b, err := g.encode()
	if err != nil {
		return err
	}
	frame := binary.BigEndian.AppendUint16(make([]byte, 0, 2+len(b)+proofSize), uint16(len(b)))
	frame = append(frame, b...)
	t.seen = append(t.seen, frame...)
	_, err = c.Write(append(frame, t.proof(side)...))
	return err
}

func (t *transcript) receive(c io.Reader, side byte) (greeting, error) {
	var length [2]byte
	if _, err := io.ReadFull(c, length[:]); err != nil {
		return greeting{}, err
	}
	n := int(binary.BigEndian.Uint16(length[:]))
	if n > maxGreeting {
		return greeting{}, errGreeting
	}
	b := make([]byte, n+proofSize)
	if _, err := io.ReadFull(c, b); err != nil {
		return greeting{}, err
	}
	t.seen = append(append(t.seen, length[:]...), b[:n]...)
	// The proof is checked before the greeting is looked at.
	if len(t.alt) > 0 && !hmac.Equal(b[n:], t.proof(side)) {
		t.secret = t.alt
	}
	if !hmac.Equal(b[n:], t.proof(side)) {
		return greeting{}, errSecret
	}
	return decodeGreeting(b[:n])
}
