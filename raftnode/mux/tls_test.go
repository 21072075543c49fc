package mux

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"
)

// tape keeps what several goroutines write.
type tape struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (t *tape) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.b.Write(p)
}

func (t *tape) has(text string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Contains(t.b.String(), text)
}

func logTo(log *tape) func(*Options) {
	return func(o *Options) { o.Log = hclog.New(&hclog.LoggerOptions{Output: log}) }
}

func always() bool { return true }

// listen serves each connection with handle until the test ends, and returns the address.
func listen(t *testing.T, handle func(net.Conn)) string {
	t.Helper()
	l, err := network.Listen(network.FreeAddress())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
	return l.Addr().String()
}

// relay stands before a mux. wrap may replace both sides of a connection, or drop it by returning nil.
func relay(t *testing.T, to *Mux, seen *tape, wrap func(near, far net.Conn) (net.Conn, net.Conn)) string {
	return listen(t, func(near net.Conn) {
		far, err := network.Dial(t.Context(), to.address())
		if err != nil {
			return
		}
		defer far.Close()
		in, out := wrap(near, far)
		if in == nil {
			return
		}
		go func() {
			io.Copy(io.MultiWriter(seen, out), in)
			far.Close()
		}()
		io.Copy(io.MultiWriter(seen, in), out)
	})
}

// send passes a text over a dialled connection.
func send(t *testing.T, dialled net.Conn, to *Mux, text string) {
	t.Helper()
	accepted, err := to.RPC().Accept()
	if err != nil {
		t.Fatal(err)
	}
	go dialled.Write([]byte(text))
	got := make([]byte, len(text))
	if _, err := io.ReadFull(accepted, got); err != nil || string(got) != text {
		t.Fatalf("read %q, %v", got, err)
	}
}

func TestTLS_SecretAloneEncrypts(t *testing.T) {
	for name, admitsOld := range map[string]func() bool{"after the upgrade": nil, "while a member may be old": always} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				change := func(o *Options) { o.AdmitsOld = admitsOld }
				a, b := open(t, Identity{Node: "the-caller"}, change), open(t, Identity{Node: "the-called"}, change)
				var seen tape
				address := relay(t, b, &seen, func(near, far net.Conn) (net.Conn, net.Conn) { return near, far })
				dialled, err := a.Dial(t.Context(), RPC, address, Identity{})
				if err != nil {
					t.Fatal(err)
				}
				send(t, dialled, b, "password=hunter2")
				if !seen.has(protocol) {
					t.Error("the relay has not seen the connection")
				}
				for _, text := range []string{"hunter2", "the-caller", "the-called"} {
					if seen.has(text) {
						t.Errorf("the relay has read %q", text)
					}
				}
			})
		})
	}
}

// Most proxies negotiate no application protocol.
func TestTLS_RelayThatEndsItFailsTheHandshake(t *testing.T) {
	for name, row := range map[string]struct {
		near, far []string
		want      error
		inLog     string
	}{
		"with the protocol's name": {[]string{protocol}, []string{protocol}, errSecret, "reason=secret"},
		"without it":               {nil, nil, errUnbound, "reason=tls"},
		"only towards the caller":  {[]string{protocol}, nil, errSecret, "reason=tls"},
		"only towards the other":   {nil, []string{protocol}, errUnbound, "reason=closed"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log tape
				a := open(t, Identity{Node: "a"}, func(o *Options) { o.AdmitsOld = always })
				b := open(t, Identity{Node: "b"}, func(o *Options) {
					logTo(&log)(o)
					o.AdmitsOld = always
					o.Greeted = func(_, _ Identity) { t.Error("the relay has authenticated") }
				})
				server, err := newThrowaway()
				if err != nil {
					t.Fatal(err)
				}
				server.NextProtos = row.near
				address := relay(t, b, new(tape), func(near, far net.Conn) (net.Conn, net.Conn) {
					ended := tls.Server(near, server)
					if err := ended.Handshake(); err != nil {
						t.Error(err)
					}
					begun := tls.Client(far, &tls.Config{InsecureSkipVerify: true, NextProtos: row.far})
					if err := begun.Handshake(); err != nil {
						t.Error(err)
					}
					return ended, begun
				})
				if _, err := a.Dial(t.Context(), RPC, address, Identity{}); !errors.Is(err, row.want) {
					t.Errorf("error %v, want %v", err, row.want)
				}
				synctest.Wait()
				if !log.has(row.inLog) {
					t.Errorf("the log lacks %q:\n%s", row.inLog, log.b.String())
				}
			})
		})
	}
}

func TestTLS_AnotherKindOfPortIsNamed(t *testing.T) {
	for name, handle := range map[string]func(net.Conn){
		"HTTP": func(c net.Conn) {
			c.Read(make([]byte, 4096))
			io.WriteString(c, "HTTP/1.1 400 Bad Request\r\n\r\n")
		},
		"HTTPS": func(c net.Conn) {
			config, _ := newThrowaway()
			config.NextProtos = []string{"http/1.1"}
			tls.Server(c, config).Handshake()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := open(t, Identity{Node: "a"}, func(o *Options) { o.AdmitsOld = always })
				if _, err := a.Dial(t.Context(), RPC, listen(t, handle), Identity{}); !errors.Is(err, errNoPeerPort) {
					t.Errorf("error %v", err)
				}
			})
		})
	}
}

func TestTLS_NodeWithoutCertificatesIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own, err := newThrowaway()
		if err != nil {
			t.Fatal(err)
		}
		own.RootCAs = x509.NewCertPool()
		a := open(t, Identity{Node: "a"}, func(o *Options) { o.TLS = own })
		b := open(t, Identity{Node: "b"}, nil)
		if _, err := a.Dial(t.Context(), RPC, b.address(), Identity{}); !errors.Is(err, errNoCertificate) {
			t.Errorf("error %v", err)
		}
	})
}

func TestTLS_LongHandshakeIsCutShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log tape
		m := open(t, Identity{Node: "a"}, logTo(&log))
		c, err := network.Dial(t.Context(), m.address())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		// A ClientHello of 60 KiB, of which two full records arrive.
		record := append([]byte{0x16, 3, 1, 0x40, 0, 1, 0, 0xf0, 0}, make([]byte, 16<<10-4)...)
		go c.Write(bytes.Repeat(record, 2))
		synctest.Wait()
		if !log.has(errLongHandshake.Error()) {
			t.Errorf("the node goes on reading:\n%s", log.b.String())
		}
	})
}
