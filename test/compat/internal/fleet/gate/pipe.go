package gate

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// pipe copies one connection in both directions.
type pipe struct {
	node           int
	client, server net.Conn
	silent         *atomic.Bool
	recorder       *recorder // nil for HTTP
	requests       *requestLog
}

// run returns when both directions have ended.
func (p *pipe) run() {
	var back sync.WaitGroup
	back.Go(func() { p.copy(Server, p.server, p.client) })
	p.copy(Client, p.client, p.server)
	back.Wait()
	p.requests.end(p, nil) // a request may have arrived after the server's side closed
}

// copy records events before it forwards them, so that a reaction is never recorded before its cause.
func (p *pipe) copy(from Side, src, dst net.Conn) {
	frames, buf := newDecoder(from), make([]byte, 32<<10)
	for {
		n, err := src.Read(buf)
		if p.silent.Load() {
			if err != nil {
				return
			}
			continue
		}
		switch {
		case p.recorder != nil:
			for _, e := range frames.feed(buf[:n]) {
				p.recorder.note(from, e, time.Now())
			}
		case from == Client:
			p.requests.begin(p, buf[:n])
		default:
			p.requests.end(p, buf[:n])
		}
		if err != nil {
			p.close(from)
			return
		}
		_, _ = dst.Write(buf[:n]) // the other direction notices a broken dst, and knows whose it is
	}
}

func (p *pipe) close(by Side) {
	if p.recorder != nil {
		p.recorder.note(by, event{end: true}, time.Now())
	}
	_ = p.client.Close()
	_ = p.server.Close()
}
