// Package sdkmodel is a client of the gRPC port that fails where a Nacos SDK would: it has the SDKs' attempts,
// pauses, timeouts, order of nodes and redo. Thousands fit in a process, and they also run in virtual time.
//
// It leaves out accounts, TLS, deregistration, listening to configurations, requests to move, lookups that
// subscribe again, Python's concurrent reconnects, and the deadlock of Go's event queue after many failed calls.
// A client makes one call at a time, so a health check waits behind a slow call.
//
// Goroutines: a Client has one that keeps it connected, one for the redo and one for its connection.
// Close waits for them.
package sdkmodel

import "time"

// All SDKs agree on these.
const (
	// connectTimeout bounds an attempt to connect, up to the response to the server check.
	connectTimeout = 3 * time.Second
	// backOffStep is added to the pause between attempts after each round of the nodes, up to maxBackOff.
	backOffStep, maxBackOff = 100 * time.Millisecond, 5 * time.Second
	// retryPause is how long one try of a call waits for a connection.
	retryPause = 100 * time.Millisecond
	// A connection gets a health check after keepAlive without a response or a push.
	keepAlive, healthTimeout = 5 * time.Second, 3 * time.Second
)

// SDK is the behaviour of one SDK with its default settings.
type SDK struct {
	// Name is the language.
	Name    string
	version string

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

	// healthTries is how many health checks in a row must get no response.
	healthTries int
	// healthyDespite3xx takes an error code from 300 to 399 for a passed health check.
	healthyDespite3xx bool

	// redoEvery is the pause of the loop that repeats what is not confirmed. With 0 there is no loop: all is
	// repeated once after each connect, and after a health check that ends a suspicion.
	redoEvery time.Duration
	// subscribesFirst puts the subscriptions of a redo before its registrations.
	subscribesFirst bool
	// dropsRedoneLists ignores the response to a repeated subscription, so that only a push updates the list.
	dropsRedoneLists bool
}

var (
	// Java is nacos-client 2.5.1: RpcClient, GrpcClient, DefaultGrpcClientConfig, ConfigServerListManager and
	// RedoScheduledTask. It waits for the acknowledgement of its set-up; the model's first call waits at the node instead.
	Java = SDK{
		Name: "Java", version: "Nacos-Java-Client:v2.5.1", tries: 4, callTimeout: 3 * time.Second,
		firstBackOff: backOffStep, shufflesConfigNodes: true, healthTries: 4, redoEvery: 3 * time.Second, dropsRedoneLists: true,
	}
	// Go is nacos-sdk-go 2.3.5: rpc_client.go, grpc_client.go and connection_event_listener.go.
	Go = SDK{
		Name: "Go", version: "Nacos-Go-Client:v2.3.5", tries: 3, callTimeout: 10 * time.Second, setupPause: 100 * time.Millisecond,
		pausesAfterErrors: true, healthTries: 1, healthyDespite3xx: true, subscribesFirst: true,
	}
	// Python is nacos-sdk-python 3.2.0: rpc_client.py, grpc_client.py and abstract_redo_service.py.
	// redialAfter is the first pause in gRPC's own backoff.
	Python = SDK{
		Name: "Python", version: "Nacos-Python-Client:v3.2.0", tries: 3, callTimeout: 3 * time.Second, setupPause: 100 * time.Millisecond,
		firstBackOff: backOffStep, redialAfter: time.Second, healthTries: 1, healthyDespite3xx: true, redoEvery: 30 * time.Second,
	}
)

// backOff is the pause after a failed attempt of a reconnect, which count from 0.
func (s *SDK) backOff(attempt, nodes int) time.Duration {
	return min(s.firstBackOff+time.Duration(attempt/nodes)*backOffStep, maxBackOff)
}
