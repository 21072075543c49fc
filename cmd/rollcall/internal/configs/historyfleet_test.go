package configs

import (
	"fmt"
	"slices"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file has what happens to the applications of a history.

const bridge = "172.17.0.1"

func (h *history) newHost() string {
	h.pods++
	return fmt.Sprintf("10.0.%d.%d", h.pods/200, 1+h.pods%200)
}

// hostsAt are those that a beta reaches with one address.
func (h *history) hostsAt(address string) []string {
	if address != bridge {
		return []string{address}
	}
	return slices.DeleteFunc(h.hosts(), func(ip string) bool { return h.apps[ip].Reports != bridge })
}

func (h *history) startPod(ip string) {
	sdks := []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1, sdkmodel.Python, sdkmodel.Go, sdkmodel.Go}
	kind := h.random.IntN(len(sdks))
	o := sdkmodel.Options{SDK: sdks[kind], Seed: h.random.IntN(3)}
	if kind >= 3 {
		o.Reports = bridge
	}
	h.start(ip, o, []int{1, 2, 3}[:len(h.nodes)]...)
	h.started[ip] = time.Now()
	h.disturbed = time.Now()
	h.tell("%s starts as SDK %d", ip, kind)
}

func (h *history) killPod(ip string) {
	h.kill(ip)
	synctest.Wait() // the next command may follow without a pause, and must not overtake the close
	if h.refused[ip] {
		h.admitPod(ip)
	}
	h.disturbed = time.Now()
	h.tell("%s dies", ip)
}

func (h *history) admitPod(ip string) {
	h.admit(ip)
	delete(h.refused, ip)
	h.disturbed = time.Now()
	h.tell("%s is admitted", ip)
}

// mayDisturb lets an application die, return, be replaced, be refused or be admitted, and lets some time pass.
func (h *history) mayDisturb() {
	hosts := h.hosts()
	ip := hosts[h.random.IntN(len(hosts))]
	switch event := h.random.IntN(10); {
	case h.refused[ip]:
		h.admitPod(ip)
	case event == 0 && len(hosts) > 4:
		h.killPod(ip)
	case event == 1:
		h.killPod(ip)
		h.pause()
		h.startPod(ip)
	case event == 2:
		h.killPod(ip)
		h.startPod(h.newHost())
	case event == 3 && len(h.refused) == 0:
		h.refuse(ip)
		h.refused[ip] = true
		h.disturbed = time.Now()
		h.tell("%s is refused", ip)
	}
	h.pause()
}

func (h *history) pause() {
	pauses := []time.Duration{0, 300 * time.Millisecond, 2 * time.Second, 10 * time.Second, 70 * time.Second, 70 * time.Second}
	time.Sleep(pauses[h.random.IntN(len(pauses))])
}

// rollOut replaces all applications but the canaries, one after the other, and ends as the last old one exits.
func (h *history) rollOut() {
	for _, ip := range h.hosts() {
		if !slices.Contains(h.canaries, ip) {
			h.startPod(h.newHost())
			time.Sleep(firstListen)
			h.killPod(ip)
		}
	}
	h.pause()
	h.seen["rollout"]++
}
