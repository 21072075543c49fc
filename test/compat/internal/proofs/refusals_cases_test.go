package proofs

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	refusalSubscriptionMemory = 1 << 20
	refusalRequestMemory      = 5 << 20
	refusalSpecialResource    = "public:" + defaultGroup + ":naming/special-*"
)

// refusalCase is one cause of refusals, met at an application's start or after a reconnect.
type refusalCase struct {
	name      string
	reconnect bool
	flags     []string

	// prepare comes before the applications, and returns the servers that they know. Without it, they know the first two.
	prepare func(*refusalWorld) []*cluster.Node
	// begin makes nodes refuse something until end is called.
	begin func(*refusalWorld) (end func())
	// provoke, if not nil, has an application ask for what is refused.
	provoke func(*refusalApp)

	evidence string   // a pattern of the metric series that count the refusals
	refused  []string // the services that may be refused
	crowded  bool     // any 20 services may be refused
	forbids  bool     // the cluster has accounts, and the refused lists must not arrive
	moves    int      // how often a node may move an application
}

func refusalCases() []refusalCase {
	memory := []string{"--subscription-memory", fmt.Sprint(refusalSubscriptionMemory)}
	allNodes := func(w *refusalWorld) []*cluster.Node { return w.cluster.Nodes }
	causes := []refusalCase{{
		// No node has subscription memory left.
		name: "subscriptions", flags: memory,
		prepare: allNodes, begin: refusalFillNodes(3),
		evidence: "rollcall_inflight_refused_total", crowded: true, moves: 3,
	}, {
		// The node after the next has some left.
		name: "room", flags: memory,
		prepare: allNodes, begin: refusalFillNodes(2),
		evidence: "rollcall_inflight_refused_total", moves: 1,
	}, {
		// Three lists are too large.
		name: "oversized", flags: []string{"--grpc-max-list-size", "1"},
		begin:    refusalPad,
		evidence: "rollcall_grpc_oversized_lists_total", refused: refusalSpecial,
	}, {
		// Stalled uploads leave no request memory for three large lists.
		name: "requests", flags: []string{"--request-memory", fmt.Sprint(refusalRequestMemory)},
		prepare: refusalPadForGood, begin: refusalStallUploads,
		evidence: `rollcall_grpc_calls_total.*"failed".*"SubscribeServiceRequest"`, refused: refusalSpecial,
	}, {
		// Three further instances of each application exceed a quota.
		name:  "quota",
		begin: refusalSetQuota, provoke: refusalExceedQuota,
		evidence: `rollcall_grpc_calls_total.*"refused"`,
	}, {
		// Three services may not be read.
		name:    "permission",
		prepare: refusalCreateAccount, begin: refusalWithdrawPermission,
		evidence: `rollcall_grpc_calls_total.*"denied"`, refused: refusalSpecial, forbids: true,
	}, {
		// A node in the server list never finds its cluster.
		name:    "not-ready",
		prepare: refusalStartLoneNode, begin: func(*refusalWorld) func() { return func() {} },
		evidence: `rollcall_grpc_calls_total.*"starting"`,
	}}

	var reconnects, starts []refusalCase
	for _, c := range causes {
		start := c
		start.name += "-start"
		if c.name != "room" { // a new application chooses its node at random
			starts = append(starts, start)
		}
		c.name += "-reconnect"
		c.reconnect = true
		reconnects = append(reconnects, c)
	}
	return slices.Concat(reconnects, starts)
}

// refusalFillNodes takes the subscription memory of the first nodes.
func refusalFillNodes(count int) func(*refusalWorld) func() {
	return func(w *refusalWorld) func() {
		var fillers []*agent.Client
		for _, n := range w.reachable(count) {
			fillers = append(fillers, refusalFill(w, n))
		}
		return func() { w.close(w.t, fillers...) }
	}
}

// refusalFill takes the four fifths that one address may have. It stops just short of a refusal, so that its client is
// not moved.
func refusalFill(w *refusalWorld, n *cluster.Node) *agent.Client {
	const subscriptionAtMost = 2 << 10
	filler := w.helper(n)
	subscribed := 0
	for room := 1; room > 0; {
		for range room {
			_, err := filler.Subscribe(w.ctx, defaultGroup, fmt.Sprint("filler-", subscribed))
			must(w.t, err)
			subscribed++
		}
		used := w.metric(n, `rollcall_inflight_bytes.*"subscription"`)
		room = (refusalSubscriptionMemory*4/5 - used) / subscriptionAtMost
	}
	return filler
}

// refusalPad makes the special lists a little larger than 1 MiB. It takes two clients, since a batch must fit into a
// log entry.
func refusalPad(w *refusalWorld) (end func()) {
	var padding []*agent.Client
	for part := range 2 {
		var hosts []agent.Host
		for i := range 35 {
			hosts = append(hosts, refusalHost(fmt.Sprintf("127.9.%d.%d", 10+part, i+1), "pad", strings.Repeat("x", 16_000)))
		}
		c := w.helper(w.cluster.Nodes[2])
		for _, service := range refusalSpecial {
			must(w.t, c.Batch(w.ctx, defaultGroup, service, hosts...))
		}
		padding = append(padding, c)
	}
	return func() { w.close(w.t, padding...) }
}

func refusalPadForGood(w *refusalWorld) []*cluster.Node {
	refusalPad(w)
	return w.cluster.Nodes[:2]
}

// refusalStallUploads takes the request memory of the applications' nodes.
func refusalStallUploads(w *refusalWorld) (end func()) {
	ctx, stop := context.WithCancel(w.ctx)
	var holders sync.WaitGroup
	end = func() {
		stop()
		holders.Wait()
	}
	w.t.Cleanup(end)
	for _, n := range w.reachable(2) {
		// Our address may have four fifths. It is full when those have no room for a special list.
		full := func() bool {
			return w.metric(n, `rollcall_inflight_bytes.*"request"`) > refusalRequestMemory*4/5-512<<10
		}
		holders.Go(func() { refusalHoldUploads(ctx, n, full) })
		must(w.t, cluster.Poll(refusalPatience, n.ID+" has request memory left", full))
	}
	return end
}

// refusalHoldUploads opens uploads that lack their last byte whenever the node is not full. A node ends each after 30 s.
func refusalHoldUploads(ctx context.Context, n *cluster.Node, full func() bool) {
	const (
		uploadBytes = 96 << 10
		maxUploads  = 2_000
	)
	for opened := 0; opened < maxUploads && ctx.Err() == nil; {
		if full() {
			refusalSleep(ctx, 200*time.Millisecond)
			continue
		}
		opened++
		socket, err := net.Dial("tcp", n.HTTP)
		if err != nil {
			return
		}
		defer socket.Close()
		fmt.Fprintf(socket, "POST /nacos/v1/cs/configs HTTP/1.1\r\nHost: node\r\nContent-Type: application/x-www-form-urlencoded\r\n"+
			"Content-Length: %d\r\n\r\n%*s", uploadBytes, uploadBytes-1, "")
		refusalSleep(ctx, 5*time.Millisecond)
	}
}

// refusalSetQuota leaves room for only the applications' first instances.
func refusalSetQuota(w *refusalWorld) (end func()) {
	set := func(instances int) {
		must(w.t, w.cluster.Command("quotas", "set", "public", "--instances", strconv.Itoa(instances)))
	}
	set(len(refusalServices) + len(w.apps.members))
	return func() { set(0) }
}

func refusalExceedQuota(a *refusalApp) {
	for i := range 3 {
		if _, err := a.client.Register(a.w.ctx, defaultGroup, fmt.Sprint("more-", i), a.gateway); err == nil {
			a.t.Fatal("a registration beyond the quota was accepted")
		}
	}
}

// refusalCreateAccount lets the applications read the special services, and do all with the others.
func refusalCreateAccount(w *refusalWorld) []*cluster.Node {
	// Each SDK must encode the spaces in its login.
	w.account = agent.Account{User: "app", Password: "a password for tests"}
	w.send(http.MethodPost, "/nacos/v1/auth/users", "username", w.account.User, "password", w.account.Password)
	w.send(http.MethodPost, "/nacos/v1/auth/roles", "username", w.account.User, "role", "apps")
	refusalPermit(w, http.MethodPost, "public:"+defaultGroup+":naming/plain-*", "rw")
	refusalPermit(w, http.MethodPost, refusalSpecialResource, "r")
	return w.cluster.Nodes[:2]
}

func refusalWithdrawPermission(w *refusalWorld) (end func()) {
	refusalPermit(w, http.MethodDelete, refusalSpecialResource, "r")
	return func() { refusalPermit(w, http.MethodPost, refusalSpecialResource, "r") }
}

func refusalPermit(w *refusalWorld, method, resource, action string) {
	w.send(method, "/nacos/v1/auth/permissions", "role", "apps", "resource", resource, "action", action)
}

// checkForbiddenLists fails unless a Go client that does nothing else gets an error for each of five lists of services.
// The applications' account may not read the namespace.
func (w *refusalWorld) checkForbiddenLists() {
	c := w.open(w.t, w.helpers, w.account, w.cluster.Nodes[2])
	for i := range 5 {
		_, _, err := c.List(w.ctx, "", defaultGroup, 1, 10)
		if err == nil || !strings.Contains(err.Error(), "authorization failed") {
			w.t.Errorf("go-v2: forbidden list %d returned the error %v", i+1, err)
		}
	}
}

// refusalStartLoneNode puts a node without a cluster into the applications' lists, next after the one that is lost.
func refusalStartLoneNode(w *refusalWorld) []*cluster.Node {
	other := newCluster(w.t)
	w.lone = other.Nodes[0]
	must(w.t, other.Start(w.lone))
	eventually(w.t, refusalPatience, func() error {
		_, err := w.lone.Status()
		return err
	})
	if !w.reconnect { // SDKs begin at random, and two of their three attempts may fail
		return []*cluster.Node{w.lone, w.lone, w.cluster.Nodes[0]}
	}
	return []*cluster.Node{w.cluster.Nodes[0], w.lone, w.cluster.Nodes[1]}
}
