package fastpath

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const (
	headerTimeout = 10 * time.Second
	writeTimeout  = time.Minute
	idleTimeout   = 2 * time.Minute
)

// pipes is a listener in memory, so that tests run on virtual time and fail on a leaked goroutine.
type pipes struct {
	handover
	cancel func()
}

func (p *pipes) Close() error   { p.cancel(); return nil }
func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

// client is the one connection of a server of its own.
type client struct {
	net.Conn
	in     *bufio.Reader
	server *Server
}

func connect(t *testing.T, h http.HandlerFunc, paths ...string) *client {
	ctx, cancel := context.WithCancel(context.Background())
	l := &pipes{handover{accepted: make(chan accepted), done: ctx.Done()}, cancel}
	s := New(&http.Server{
		Handler: h, BaseContext: func(net.Listener) context.Context { return context.Background() },
		ReadHeaderTimeout: headerTimeout, ReadTimeout: 30 * time.Second, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		ErrorLog: log.New(io.Discard, "", 0),
	}, paths, nil)
	go s.Serve(l)
	t.Cleanup(func() { s.Close() })
	near, far := net.Pipe()
	l.offer(far, nil)
	return &client{near, bufio.NewReader(near), s}
}

func (c *client) send(text string) {
	go io.WriteString(c, text)
	synctest.Wait()
}

// answers reads until the server closes the connection.
func (c *client) answers() (all []string) {
	for {
		resp, err := http.ReadResponse(c.in, nil)
		if err != nil {
			return all
		}
		body, err := io.ReadAll(resp.Body)
		dated := resp.Header.Get("Date") != ""
		resp.Header.Del("Date")
		all = append(all, fmt.Sprintf("%s %v date=%v close=%v %v %s", resp.Status, resp.Header, dated, resp.Close, err, body))
	}
}

func echo(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain")
	fmt.Fprint(w, contents(r), r.RemoteAddr, r.Context().Value(http.LocalAddrContextKey))
}

func sized(declared, sent int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Content-Length", strconv.Itoa(declared))
		io.WriteString(w, strings.Repeat("a", sent/2))
		io.WriteString(w, strings.Repeat("b", sent/2))
	}
}

// likeNetHTTP sends parts with a pause after each, with and without the fast path.
func likeNetHTTP(t *testing.T, name string, h http.HandlerFunc, pause time.Duration, parts ...string) {
	synctest.Test(t, func(t *testing.T) {
		talk := func(c *client) string {
			answers := make(chan []string)
			go func() { answers <- c.answers() }()
			for _, part := range parts {
				io.WriteString(c, part)
				time.Sleep(pause)
			}
			return strings.Join(<-answers, "\n")
		}
		if got, want := talk(connect(t, h, "/fast")), talk(connect(t, h)); got != want {
			t.Errorf("%s:\ngot  %.900s\nwant %.900s", name, got, want)
		}
	})
}

func TestServer_ReadsLikeNetHTTP(t *testing.T) {
	for _, requests := range []map[string]string{plainRequests, otherRequests} {
		for name, text := range requests {
			likeNetHTTP(t, name+", pipelined", echo, 0, get+text+get)
			likeNetHTTP(t, name+", byte by byte", echo, 0, strings.Split(text+get, "")...)
			likeNetHTTP(t, name+", late end", echo, time.Second, get, text[:len(text)-1], text[len(text)-1:], get)
		}
	}
}

func TestServer_SkipsEmptyLinesAfterAPost(t *testing.T) {
	for _, first := range []string{plainRequests["body"], get} {
		for _, extra := range []string{"\n", "\r\n", "\r\n\r\n", "\r\n\r\n\r\n"} {
			for _, next := range []string{get, otherRequests["other path"]} {
				name := fmt.Sprintf("%q", first+extra+next)
				likeNetHTTP(t, name+", pipelined", echo, 0, first+extra+next)
				likeNetHTTP(t, name+", apart", echo, time.Second, first, extra, next)
			}
		}
	}
	likeNetHTTP(t, "the connection is idle", echo, 2*headerTimeout, plainRequests["body"]+"\r\n", get)
}

func TestServer_AnswersLikeNetHTTP(t *testing.T) {
	for name, h := range map[string]http.HandlerFunc{
		"nothing":   func(http.ResponseWriter, *http.Request) {},
		"short":     sized(10, 10),
		"long":      sized(4*maxBuffered, 4*maxBuffered),
		"too short": sized(10, 4),
		"too long":  sized(10, 16),
		"slow":      func(w http.ResponseWriter, r *http.Request) { time.Sleep(time.Second); echo(w, r) },
		"panic":     func(http.ResponseWriter, *http.Request) { panic("broken") },
		"hang up": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Connection", "close")
			http.Error(w, "no", http.StatusForbidden)
		},
	} {
		likeNetHTTP(t, name, h, time.Millisecond, get, plainRequests["body"], get)
	}
}

func TestServer_LeavesTheFastPathForGood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fast []bool
		c := connect(t, func(w http.ResponseWriter, _ *http.Request) {
			_, is := w.(*response)
			fast = append(fast, is)
		}, "/fast")
		c.send(get + get + otherRequests["other path"] + get)
		c.answers()
		if got := fmt.Sprint(fast); got != "[true true false false]" {
			t.Errorf("on the fast path: %s", got)
		}
	})
}

func TestServer_HeaderValueCannotSplitTheAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := connect(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("A", "b\r\nPlanted: c") }, "/fast")
		c.send(get)
		if got := c.answers(); len(got) != 1 || strings.Contains(got[0], "Planted") {
			t.Errorf("answers %q", got)
		}
	})
}

func TestServer_ClosesSilentConnections(t *testing.T) {
	for sent, want := range map[string]time.Duration{"": headerTimeout, post: restWithin + headerTimeout, get: idleTimeout} {
		synctest.Test(t, func(t *testing.T) {
			c, began := connect(t, echo, "/fast"), time.Now()
			c.send(sent)
			if c.answers(); time.Since(began) != want {
				t.Errorf("after %q: closed in %v, want %v", sent, time.Since(began), want)
			}
		})
	}
	likeNetHTTP(t, "a client that beats stays", echo, idleTimeout*9/10, get, get, get, get)
}

func TestServer_DropsAClientThatDoesNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := connect(t, echo, "/fast")
		c.send(get)
		time.Sleep(writeTimeout + time.Second)
		if got := c.answers(); got != nil {
			t.Errorf("answers %q", got)
		}
	})
}

func TestServer_CancelsTheRequestOfAClientThatLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cancelled := make(chan time.Time)
		c := connect(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done(); cancelled <- time.Now() }, "/fast")
		c.send(get)
		time.Sleep(time.Second)
		left := time.Now()
		c.Close()
		if at := <-cancelled; !at.Equal(left) {
			t.Errorf("cancelled %v after the client left", at.Sub(left))
		}
	})
}

func TestServer_WatchesAWriteAtOnceWithoutASocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cancelled := make(chan time.Time)
		c := connect(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done(); cancelled <- time.Now() }, "/fast")
		c.send(plainRequests["body"])
		left := time.Now()
		c.Close()
		if at := <-cancelled; !at.Equal(left) {
			t.Errorf("cancelled %v after the client left", at.Sub(left))
		}
	})
}

func TestServer_Shutdown(t *testing.T) {
	for name, row := range map[string]struct {
		sent       string
		work, took time.Duration
		answers    int
		err        error
	}{
		"idle":    {"", 0, 0, 0, nil},
		"running": {get + get, time.Second, time.Second, 1, nil},
		"overdue": {get, time.Hour, 5 * time.Second, 0, context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := connect(t, func(_ http.ResponseWriter, r *http.Request) {
				select {
				case <-time.After(row.work):
				case <-r.Context().Done():
				}
			}, "/fast")
			c.send(row.sent)
			answers, began := make(chan []string), time.Now()
			go func() { answers <- c.answers() }()
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			if err := c.server.Shutdown(ctx); !errors.Is(err, row.err) || time.Since(began) != row.took {
				t.Errorf("%s: %v after %v", name, err, time.Since(began))
			}
			if got := <-answers; len(got) != row.answers || len(got) > 0 && !strings.Contains(got[0], "close=true") {
				t.Errorf("%s: answers %q", name, got)
			}
		})
	}
}

func TestWhenDone_StopWaitsForTheCallback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		ended := false
		stop := whenDone(ctx, func() { time.Sleep(time.Second); ended = true })
		cancel()
		if stop(); !ended {
			t.Error("the callback still runs")
		}
	})
}
