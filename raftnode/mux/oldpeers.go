package mux

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"slices"
)

// A node of 1.4.0 speaks plain text unless it has certificates. It binds the handshake to two nonces:
//
//	dialling side   magic, nonce
//	accepting side  nonce
//
// A newer node falls back to that when the other side hangs up on TLS, which anybody on the network can make happen. So it
// begins its nonce with a mark, and refuses a nonce that has it: two newer nodes never speak this protocol. The proofs
// cover the nonces, so the mark cannot be removed on the way.
const (
	magic     = "rcp1"
	newerMark = "has TLS."
	nonceSize = 32
)

var (
	errMagic     = errors.New("not a peer of this protocol")
	errDowngrade = errors.New("a node that encrypts fell back to plain text: something between the nodes may block TLS")
	// A node of 1.4.0 is told this text. It would take "TLS" for a fault of its certificates.
	errOldPeer = errors.New("a node of 1.4.0 or older cannot join, because this cluster has reached feature level 28 " +
		"and demands the encrypted handshake: upgrade that node")
)

func (m *Mux) admitsOld() bool { return m.opts.AdmitsOld != nil && m.opts.AdmitsOld() }

// dialOld exchanges the nonces as the dialling side.
func dialOld(c net.Conn) (channel, error) {
	hello := slices.Concat([]byte(magic+newerMark), randomBytes(nonceSize-len(newerMark)))
	if _, err := c.Write(hello); err != nil {
		return channel{}, err
	}
	nonce := make([]byte, nonceSize)
	_, err := io.ReadFull(c, nonce)
	if isHangUp(err) {
		return channel{}, errHungUp
	}
	return channel{Conn: c, binding: slices.Concat(hello, nonce), old: true}, err
}

// acceptOld exchanges the nonces as the accepting side. It does so even if old peers are refused, so that the
// refusal reaches them with its reason.
func acceptOld(c net.Conn) (channel, error) {
	hello := make([]byte, len(magic)+nonceSize)
	theirMagic, theirNonce := hello[:len(magic)], hello[len(magic):]
	if _, err := io.ReadFull(c, theirMagic); err != nil {
		return channel{}, err
	}
	if string(theirMagic) != magic {
		return channel{}, errMagic
	}
	if _, err := io.ReadFull(c, theirNonce); err != nil {
		return channel{}, err
	}
	if bytes.HasPrefix(theirNonce, []byte(newerMark)) {
		return channel{}, errDowngrade
	}
	nonce := randomBytes(nonceSize)
	if _, err := c.Write(nonce); err != nil {
		return channel{}, err
	}
	return channel{Conn: c, binding: slices.Concat(hello, nonce), old: true}, nil
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}
