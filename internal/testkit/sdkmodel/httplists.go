package sdkmodel

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// The first poll comes after pollPause. That doubles with each failure or empty list in a row, up to maxPollPause.
const pollPause, maxPollPause = time.Second, time.Minute

// polledList is a list in Java1's cache. It is replaced, never changed.
type polledList struct {
	Name, Clusters           string
	LastRefTime, CacheMillis int64
	Hosts                    []listedHost
}

type listedHost struct {
	Instance
	Healthy, Enabled bool
}

// Subscribe implements Discovery. The polls begin also after an error. A further call does nothing.
func (n *httpNaming) Subscribe(service string) error {
	n.state.Lock()
	_, subscribed := n.lists[service]
	if !subscribed {
		n.lists[service] = new(polledList)
	}
	n.state.Unlock()
	if subscribed {
		return nil
	}
	defer n.spawn(func() { n.poll(service) })
	return n.update(service)
}

func (n *httpNaming) poll(service string) {
	seen, backOff := int64(math.MaxInt64), pollPause
	for pause := pollPause; clock.Sleep(n.ctx, min(pause, maxPollPause)); {
		var err error
		if n.cached(service).LastRefTime <= seen {
			err = n.update(service)
		} else {
			_, _, _ = n.query(service) // after a push the SDK only renews its subscription, and ignores the outcome
		}
		list := n.cached(service)
		if err == nil {
			seen = list.LastRefTime
		}
		if err != nil || len(list.Hosts) == 0 {
			backOff = min(2*backOff, maxPollPause)
			pause = backOff
		} else {
			backOff, pause = pollPause, max(time.Duration(list.CacheMillis)*time.Millisecond, roundTrip)
		}
	}
}

func (n *httpNaming) cached(service string) *polledList {
	n.state.Lock()
	defer n.state.Unlock()
	return n.lists[service]
}

func (n *httpNaming) query(service string) (_ []byte, node int, err error) {
	if observer, wants := n.Observer.(PollObserver); wants {
		began := time.Now()
		defer func() { observer.Polled(service, node, began, err) }()
	}
	return n.request(http.MethodGet, instancePath+"/list", service,
		url.Values{"clusters": {n.Cluster}, "udpPort": {strconv.Itoa(n.udpPort)}, "clientIP": {n.ownAddress().String()}, "healthyOnly": {"false"}}, nil)
}

func (n *httpNaming) update(service string) error {
	body, node, err := n.query(service)
	if err != nil {
		return err
	}
	return n.take(origin{node: node}, body)
}

// take caches any list, also an empty or an older one. If the list changes an instance of the client's own,
// its heartbeats begin anew with the listed weight and metadata.
func (n *httpNaming) take(from origin, body []byte) error {
	list := &polledList{CacheMillis: pollPause.Milliseconds()}
	if err := json.Unmarshal(body, list); err != nil {
		return err
	}
	service := strings.TrimPrefix(list.Name, groupPrefix)
	n.state.Lock()
	defer n.state.Unlock()
	old := n.lists[service]
	if old == nil || list.Clusters != n.Cluster {
		return nil
	}
	n.lists[service] = list
	for _, h := range list.Hosts {
		if n.beats[beatKey{service, h.IP, h.Port}] != nil &&
			slices.ContainsFunc(old.Hosts, func(was listedHost) bool { return was.IP == h.IP && was.Port == h.Port && !reflect.DeepEqual(was, h) }) {
			n.startBeats(service, h.Instance)
		}
	}
	n.received(service, from)
	n.Observer.Listed(service, body)
	return nil
}

func (n *httpNaming) ownAddress() netip.Addr {
	if n.Source.IsValid() {
		return n.Source
	}
	return netip.AddrFrom4([4]byte{127, 0, 0, 1})
}

// receivePushes opens the UDP port. Without one the client only polls.
func (n *httpNaming) receivePushes() {
	conn, err := sockets.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(n.ownAddress(), 0)))
	if err != nil {
		n.failed(Connecting, err)
		return
	}
	n.udpPort = conn.LocalAddr().(*net.UDPAddr).Port
	n.spawn(func() {
		defer conn.Close()
		defer context.AfterFunc(n.ctx, func() { _ = conn.Close() })() // ends the read
		for packet := make([]byte, 64<<10); ; {
			size, from, err := conn.ReadFromUDPAddrPort(packet)
			if err != nil {
				return
			}
			if n.Firewalled {
				continue
			}
			if ack, err := n.pushed(n.nodeOn(from.Addr().Unmap().String()), packet[:size]); err == nil {
				_, _ = conn.WriteToUDPAddrPort(ack, from) // as good as lost on the way
			}
		}
	})
}

func (n *httpNaming) pushed(node int, packet []byte) (ack []byte, err error) {
	if bytes.HasPrefix(packet, []byte{0x1f, 0x8b}) {
		if packet, err = gunzip(packet); err != nil {
			return nil, err
		}
	}
	var push struct {
		Type, Data  string
		LastRefTime json.Number
	}
	kind := "unknown-ack"
	if err = json.Unmarshal(packet, &push); err == nil && (push.Type == "dom" || push.Type == "service") {
		kind, err = "push-ack", n.take(origin{node, true}, []byte(push.Data))
	}
	return fmt.Appendf(nil, `{"type": "%s", "lastRefTime":"%s", "data":""}`, kind, push.LastRefTime), err
}
