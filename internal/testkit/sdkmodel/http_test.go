package sdkmodel

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// silence is a status that leaves a request without a response.
const silence = 0

// java1 runs a test with nodes that note their requests and connections, and respond as told.
func java1(t *testing.T, nodes int, want string, respond func(r *http.Request, at time.Duration) (int, string), test func(t *testing.T, o Options, j *journal)) {
	memnet.Test(t, func(t *testing.T) {
		j := newJournal()
		o := Options{SDK: Java1, Observer: j}
		for range nodes {
			s := memnet.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				event := r.Method + " " + path.Base(r.URL.Path)
				if r.FormValue("beat") != "" {
					event += " in full"
				}
				j.note(event)
				status, body := respond(r, time.Since(j.began))
				if status == silence {
					<-r.Context().Done()
					return
				}
				w.WriteHeader(status)
				_, _ = io.WriteString(w, body)
			}))
			s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
				if state == http.StateNew {
					j.note("connection")
				}
			}
			s.Start()
			t.Cleanup(s.Close)
			o.Nodes = append(o.Nodes, s.Listener.Addr().String())
		}
		test(t, o, j)
		j.expect(t, want)
	})
}

func TestJava1_BeatsUntilItDeregisters(t *testing.T) {
	java1(t, 1, "0s connection, 0s POST instance, 5s PUT beat in full, 7s PUT beat, 7s POST instance, 13s connection, 13s PUT beat, 14s DELETE instance",
		func(r *http.Request, at time.Duration) (int, string) {
			if r.UserAgent() != "Nacos-Java-Client:v1.4.7" {
				t.Errorf("User-Agent %q", r.UserAgent())
			}
			if at == 7*time.Second {
				return 200, `{"code":20404,"clientBeatInterval":6000,"lightBeatEnabled":true}`
			}
			return 200, `{"code":10200,"clientBeatInterval":2000,"lightBeatEnabled":true}`
		}, func(t *testing.T, o Options, j *journal) {
			c := StartDiscovery(o)
			defer c.Close()
			err := c.Register("s", instance)
			time.Sleep(14 * time.Second)
			if err = errors.Join(err, c.Deregister("s", instance)); err != nil {
				t.Error(err)
			}
			time.Sleep(time.Minute)
		})
}

func TestJava1_TriesEachNodeOnceAndBeatsAfterAnError(t *testing.T) {
	var asked sync.Map
	java1(t, 2, "0s POST instance, 5s PUT beat in full, 50s POST instance", func(r *http.Request, _ time.Duration) (int, string) {
		if r.Method == http.MethodPut {
			return 200, `{"clientBeatInterval":600000}`
		}
		if _, again := asked.LoadOrStore(r.Host, true); again {
			t.Errorf("%s was asked twice", r.Host)
		}
		return silence, ""
	}, func(t *testing.T, o Options, j *journal) {
		c := StartDiscovery(o)
		defer c.Close()
		if err := c.Register("s", instance); !errors.Is(err, light.ErrTimeout) {
			t.Errorf("register: %v", err)
		}
		j.drop("connection")
	})
}

func listOf(stamp int, hosts string) string {
	return fmt.Sprintf(`{"name":"DEFAULT_GROUP@@s","cacheMillis":10000,"lastRefTime":%d,"hosts":[%s]}`, stamp, hosts)
}

func TestJava1_PollsLessOftenAfterFailuresAndEmptyLists(t *testing.T) {
	java1(t, 1, "0s list, 7s list, 15s list, 25s list", func(_ *http.Request, at time.Duration) (int, string) {
		switch {
		case at > 0 && at < 7*time.Second: // the polls at 1 s and 3 s
			return 503, ""
		case at == 7*time.Second:
			return 200, listOf(1, "")
		}
		return 200, listOf(1, "{}")
	}, func(t *testing.T, o Options, j *journal) {
		c := StartDiscovery(o)
		defer c.Close()
		if err := c.Subscribe("s"); err != nil {
			t.Error(err)
		}
		time.Sleep(30 * time.Second)
		j.drop("connection", "GET")
	})
}

func TestJava1_IgnoresOnePollAfterAPushAndThenTakesAnOlderList(t *testing.T) {
	targets := make(chan string, 9)
	java1(t, 1, `0s GET list, 0s list, 1s GET list, 1s list, 2s list, 2s {"type": "push-ack", "lastRefTime":"77", "data":""}, 11s GET list, 21s GET list, 21s list`,
		func(r *http.Request, _ time.Duration) (int, string) {
			targets <- r.FormValue("clientIP") + ":" + r.FormValue("udpPort")
			return 200, listOf(1, "{}")
		}, func(t *testing.T, o Options, j *journal) {
			o.Source = netip.MustParseAddr("127.0.0.7")
			c := StartDiscovery(o)
			defer c.Close()
			conn, err := sockets.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err = errors.Join(err, c.Subscribe("s")); err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			time.Sleep(2 * time.Second)
			var packet bytes.Buffer
			zip, ack := gzip.NewWriter(&packet), make([]byte, 100)
			fmt.Fprintf(zip, `{"type":"dom","lastRefTime":77,"data":%s}`, jsonOf(listOf(2, "{}")))
			_ = zip.Close()
			_, _ = conn.WriteToUDPAddrPort(packet.Bytes(), netip.MustParseAddrPort(<-targets))
			size, _, _ := conn.ReadFromUDPAddrPort(ack) // the journal shows a failure
			j.note(string(ack[:size]))
			time.Sleep(20 * time.Second)
			j.drop("connection")
		})
}

func TestJava1_RegistersAgainWithTheMetadataOfAChangedList(t *testing.T) {
	registered := make(chan string, 9)
	java1(t, 1, "0s POST instance, 6s PUT beat in full, 6s POST instance", func(r *http.Request, at time.Duration) (int, string) {
		switch r.Method {
		case http.MethodGet:
			return 200, listOf(1, fmt.Sprintf(`{"ip":"127.0.0.1","port":80,"metadata":{"at":"%s"}}`, at))
		case http.MethodPost:
			registered <- r.FormValue("metadata")
		}
		return 200, `{"code":20404,"clientBeatInterval":5000}`
	}, func(t *testing.T, o Options, j *journal) {
		c := StartDiscovery(o)
		defer c.Close()
		if err := errors.Join(c.Register("s", instance), c.Subscribe("s")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(7 * time.Second)
		if got := <-registered + <-registered; got != `{}{"at":"1s"}` {
			t.Errorf("registered %s", got)
		}
		j.drop("connection", "list")
	})
}

func TestJava1_LongPollsAndPausesAfterATimeout(t *testing.T) {
	java1(t, 1, "10ms POST listener, 10ms GET configs, 10ms a=1, 10ms POST listener, 47.01s POST listener", func(r *http.Request, _ time.Duration) (int, string) {
		switch {
		case r.Method == http.MethodGet:
			return 200, "a=1"
		case r.Header.Get("Long-Pulling-Timeout-No-Hangup") == "true":
			return 200, "d%02g%01\n"
		case !strings.Contains(r.FormValue("Listening-Configs"), md5Of("a=1")) || r.Header.Get("Long-Pulling-Timeout") != "30000":
			t.Errorf("a poll with %v and %v", r.Form, r.Header)
		}
		return silence, ""
	}, func(t *testing.T, o Options, j *journal) {
		c := StartConfiguration(o)
		c.Listen("g", "d", j.note)
		time.Sleep(50 * time.Second)
		if c.Close(); time.Since(j.began) != 50*time.Second {
			t.Error("Close has waited for the poll")
		}
		j.drop("connection")
	})
}

func TestJava1_PublishesAgainFiveTimesASecondUntilItsTimeout(t *testing.T) {
	for status, want := range map[int]string{503: "3s", 429: "0s"} {
		java1(t, 1, want+" failed", func(*http.Request, time.Duration) (int, string) { return status, "" }, func(t *testing.T, o Options, j *journal) {
			c := StartConfiguration(o)
			defer c.Close()
			if err := c.Publish("g", "d", "a=1"); statusOf(err) == status {
				j.note("failed")
			}
			j.drop("connection", "POST")
		})
	}
}
