package sdk

import (
	"cmp"
	"strings"
	"time"
)

// These were read in the sources of Java 2.5.1 and 3.0.3, Go 2.3.5 and 2.3.6, and Python 2.0.11 and 3.2.0.
var (
	// Java reconnects once for a failed health check and once more for the broken stream.
	java = GRPC{Redo: 3 * time.Second, ReplacesWithin: 3 * time.Second, SeesTypedFailures: true}
	// Go 2.3.6 calls itself 2.3.5, and so gets the traits of that release. It needs less care: it sees the typed failure
	// of a subscription, starts no round after a 403, and subscribes to a list from its disk cache.
	golang = GRPC{RedoesInRounds: true, KeepsReturnedList: true, NeedsLiveTarget: true, StaysWhenNotReady: true}
	// Python misspells the option that would raise gRPC's default limit of a message.
	python = GRPC{Redo: 30 * time.Second, SlowRedo: true, SeesTypedFailures: true, IgnoresMoves: true, MaxMessage: 4 << 20,
		HasWorkers: true, SkipsListenAfterRead: true, ConnectsTwice: true, ReplacesWithin: 20 * time.Second} // its other attempt takes about 8 s
	// A library whose source was not read gets the longest redo of the others.
	unread = GRPC{Redo: python.Redo}
	// Of Rust 0.9.1, only the handlers of a server's requests were read.
	rust = GRPC{Redo: unread.Redo, IgnoresMoves: true}
)

// table is searched from the top, so a release that differs stands before the row of its library.
var table = []*Traits{
	{agent: "Nacos-Java-Client:v1.0.0", language: "java", GRPC: java, KeepsOldList: true}, // the Node.js SDK gives this name
	{agent: "Nacos-Java-Client", language: "java", GRPC: java, Reconnect: time.Second},
	{agent: "Nacos-Go-Client", language: "go", GRPC: golang, KeepsOldList: true, StartsFromDisk: true, OmitsNamespace: true, Reconnect: time.Second},
	{agent: "Nacos-Python-Client:v0", language: "python", GRPC: python, Poll: 7 * time.Second},
	{agent: "Nacos-Python-Client:v1", language: "python", GRPC: python, Poll: 7 * time.Second},
	// Python 2 notices a broken connection only at its next health check.
	{agent: "Nacos-Python-Client:v2", language: "python", GRPC: python, KeepsOldList: true, StartsFromDisk: true, Reconnect: 11 * time.Second},
	{agent: "Nacos-Python-Client", language: "python", GRPC: python, KeepsOldList: true, StartsFromDisk: true, Reconnect: 3 * time.Second},
	{agent: "rollcall-go", GRPC: GRPC{SeesTypedFailures: true}, Reconnect: time.Second},
	{agent: "rollcall-bench", GRPC: GRPC{Redo: unread.Redo, NoGzip: true}, Reconnect: time.Second}, // older releases unpack only 256 KiB
	{agent: "Nacos-Node-Client", language: "node", GRPC: unread, Reconnect: time.Second},
	{agent: "Nacos-NodeJS-Client", language: "node", GRPC: unread, Reconnect: time.Second},
	{agent: "Nacos-CSharp-Client", language: "csharp", GRPC: unread, Reconnect: time.Second},
	{agent: "Nacos-Rust-Client", language: "rust", GRPC: rust, KeepsOldList: true, NeedsServing: true, Reconnect: time.Second},
	{agent: "Nacos-CPP-Client", language: "cpp", GRPC: unread, Reconnect: time.Second},
	{agent: "Nacos-C-Client", language: "cpp", GRPC: unread, Reconnect: time.Second},
}

// Unknown describes a client that no row matches, or that has not yet given its name.
var Unknown = &Traits{GRPC: unread, Reconnect: time.Second}

// Of looks up the name and version that a client gives, such as `Nacos-Java-Client:v2.5.1`, in upper or lower case.
func Of(agent string) *Traits {
	for _, row := range table {
		if len(agent) >= len(row.agent) && strings.EqualFold(agent[:len(row.agent)], row.agent) {
			return row
		}
	}
	return Unknown
}

// NegotiationMayCollide reports whether two connections of a client can spoil each other's negotiation of abilities.
// It goes by gRPC's own user agent, because a node must offer the negotiation before the client gives its name.
func NegotiationMayCollide(userAgent string) bool { return strings.Contains(userAgent, "grpc-python") }

// Label is a client's language and major version, out of a bounded set, for metrics.
func Label(agent string) string {
	language := cmp.Or(Of(agent).language, "other")
	_, version, _ := strings.Cut(agent, ":")
	version = strings.TrimPrefix(strings.ToLower(version), "v")
	if len(version) > 1 && version[0] >= '1' && version[0] <= '4' && version[1] == '.' {
		return language + " " + version[:1] + ".x"
	}
	return language
}
