// Package sdkmodel is a client that fails where a Nacos SDK would: it has the attempts, pauses, timeouts, order of
// nodes, redo and caches of Java 2.5.1, Go 2.3.5 and Python 3.2.0 over gRPC, and of Java 1.4.7 over HTTP.
// Thousands fit in a process, and they also run in virtual time.
//
// Settings are the defaults, so no gRPC client queries its lists again. Go and Python keep their list when they get an empty one.
// A call that a node refuses returns an error, also where the SDK only logs it or returns false.
//
// It leaves out:
//   - TLS, groups of services and persistent instances
//   - the renewal of a token without Options.RenewsLogin, and the SDKs' own timeouts for a login, which here has that of a call
//   - files: there is no snapshot of a list or content, as in a new container
//   - gRPC requests of more than 16 KiB, gRPC's pings, and the deadline that Go and Python send with a call
//   - the late start of a Java or Go configuration client, which connects only for its first call
//   - Java's random pauses before health checks, Python's concurrent reconnects, and the deadlock of Go's
//     event queue after many failed calls
//   - the goroutine that Go starts for each call of a listener, and the size of Java 1.4's thread pools
//
// Goroutines: a gRPC client has one that keeps it connected, one for the redo or the listeners, and one for its
// connection. Java 1.4 has one for pushes, one for each instance and subscription, and one for the listeners.
// Close waits for them.
package sdkmodel

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

const resetRequest, configChangeRequest = "ConnectResetRequest", "ConfigChangeNotifyRequest"

// roundTrip is the pause in a loop in which an SDK has none. Without it, virtual time would stand still.
const roundTrip = time.Millisecond

// All gRPC SDKs agree on these.
const (
	// connectTimeout bounds an attempt to connect, up to the response to the server check.
	connectTimeout = 3 * time.Second
	// backOffStep is added to the pause between attempts after each round of the nodes, up to maxBackOff.
	backOffStep, maxBackOff = 100 * time.Millisecond, 5 * time.Second
	// retryPause is how long one try of a call waits for a connection.
	retryPause = 100 * time.Millisecond
	// A connection gets a health check after keepAlive without a response.
	keepAlive, healthTimeout = 5 * time.Second, 3 * time.Second
)

// SDK is the behaviour of one SDK with its default settings.
type SDK struct {
	// Name is the language.
	Name    string
	version string
	http    bool

	// tries is the number of attempts at a start, between which there is no pause, and of tries of a call.
	tries int
	// callTimeout bounds one try, and no further try begins after it.
	callTimeout time.Duration
	// setupPause follows the set-up message.
	setupPause time.Duration
	// firstBackOff is the pause after a failed attempt in the first round of a reconnect.
	firstBackOff time.Duration
	// redialAfter, unless 0, makes an attempt last until its timeout: the channel redials a node that refused or closed.
	redialAfter time.Duration
	// shufflesConfigNodes makes a configuration client take the nodes in a new random order each round.
	shufflesConfigNodes bool
	// pausesAfterErrors makes retryPause follow every failed try, not only one without a connection.
	pausesAfterErrors bool

	// logsInForCalls makes a call without a token log in first, and fail if that fails.
	logsInForCalls bool

	// healthTries is how many health checks in a row must get no response.
	healthTries int
	// healthyDespite3xx takes an error code from 300 to 399 for a passed health check.
	healthyDespite3xx bool
	// pushesDelayChecks lets a push count as a response for keepAlive.
	pushesDelayChecks bool

	// ignoresMoves neither follows nor acknowledges a request to move.
	ignoresMoves bool
	// movesOnlyToTarget tries the named node until it accepts, and stays on a healthy node if none is named.
	movesOnlyToTarget bool

	// redoEvery is the pause of the loop that repeats what is not confirmed. With 0 there is no loop: all is
	// repeated once after each connect, and after a health check that ends a suspicion.
	redoEvery time.Duration
	// subscribesFirst puts the subscriptions of a redo before its registrations.
	subscribesFirst bool
	// dropsRedoneLists ignores the response to a repeated subscription, so that only a push updates the list.
	dropsRedoneLists bool
	// redoRestoresWish makes a repeated registration the client's wish again, also if that has changed meanwhile.
	redoRestoresWish bool
	// takesOnlyNewerLists ignores a list unless its lastRefTime is above that of the cached one.
	takesOnlyNewerLists bool
	// ignoresEmptyLists acknowledges a list without any host, but does not cache it. Unhealthy hosts count as hosts.
	ignoresEmptyLists bool

	// listening is the SDK's way to keep listeners up to date.
	listening listenStyle
	// listenAllEvery is how often a listen includes the configurations that count as up to date.
	listenAllEvery time.Duration
}

var (
	// Java is nacos-client 2.5.1: RpcClient, GrpcClient, DefaultGrpcClientConfig, ConfigServerListManager,
	// RedoScheduledTask, ServiceInfoHolder and ClientWorker. Its cache takes an older list, but does not tell the
	// application's listener. It waits for the acknowledgement of its set-up;
	// the model's first call waits at the node instead.
	Java = SDK{
		Name: "Java", version: "Nacos-Java-Client:v2.5.1", tries: 4, callTimeout: 3 * time.Second,
		firstBackOff: backOffStep, shufflesConfigNodes: true, healthTries: 4, redoEvery: 3 * time.Second, dropsRedoneLists: true,
		pushesDelayChecks: true, listening: javaListening, listenAllEvery: 3 * time.Minute,
	}
	// Go is nacos-sdk-go 2.3.5: rpc_client.go, grpc_client.go, connection_event_listener.go,
	// service_info_holder.go and config_client.go.
	Go = SDK{
		Name: "Go", version: "Nacos-Go-Client:v2.3.5", tries: 3, callTimeout: 10 * time.Second, setupPause: 100 * time.Millisecond,
		pausesAfterErrors: true, healthTries: 1, healthyDespite3xx: true, subscribesFirst: true, movesOnlyToTarget: true,
		redoRestoresWish: true, takesOnlyNewerLists: true, ignoresEmptyLists: true, listening: goListening, listenAllEvery: 5 * time.Minute,
	}
	// Python is nacos-sdk-python 3.2.0: rpc_client.py, grpc_client.py, abstract_redo_service.py, service_info_cache.py
	// and config_grpc_client_proxy.py. redialAfter is the first pause in gRPC's own backoff.
	Python = SDK{
		Name: "Python", version: "Nacos-Python-Client:v3.2.0", tries: 3, callTimeout: 3 * time.Second, setupPause: 100 * time.Millisecond,
		firstBackOff: backOffStep, redialAfter: time.Second, healthTries: 1, healthyDespite3xx: true, redoEvery: 30 * time.Second,
		ignoresMoves: true, redoRestoresWish: true, takesOnlyNewerLists: true, ignoresEmptyLists: true,
		logsInForCalls: true, listening: pythonListening, listenAllEvery: 5 * time.Minute,
	}
	// Java1 is nacos-client 1.4.7: NamingProxy, BeatReactor, HostReactor, PushReceiver, ServerHttpAgent and ClientWorker.
	Java1 = SDK{Name: "Java1", version: "Nacos-Java-Client:v1.4.7", http: true}
)

// HTTP reports whether the SDK uses a node's HTTP port instead of its gRPC port.
func (s SDK) HTTP() bool { return s.http }

// ack is the type of the response to a push, "" for none.
func (s *SDK) ack(kind string) string {
	switch {
	case kind == resetRequest && s.ignoresMoves:
		return ""
	case kind == configChangeRequest && s.listening != javaListening:
		return "NotifySubscriberResponse"
	}
	return light.AckOf(kind)
}

// backOff is the pause after a failed attempt of a reconnect, which count from 0.
func (s *SDK) backOff(attempt, nodes int) time.Duration {
	return min(s.firstBackOff+time.Duration(attempt/nodes)*backOffStep, maxBackOff)
}
