package report

import (
	"net/netip"
	"time"
)

// Connection describes one client connection to a node's gRPC port. If it publishes
// instances, the replicated session with the same ID lists them.
type Connection struct {
	// ID is unique across nodes and restarts. Node is the id of the node that holds it.
	ID, Node string
	// Addr is the remote address of the socket.
	Addr netip.AddrPort
	// ClientIP, App, Agent and Module are what the client reports; they are not verified.
	ClientIP, App, Agent, Module string
	TLS                          bool
	// Opened and LastActive are by the clock of the node that holds the connection.
	Opened, LastActive time.Time
	// Subscriptions is the number of instance lists that are pushed to it.
	Subscriptions int
}

// ConnectionQuery selects connections. The zero value selects all of the cluster.
type ConnectionQuery struct {
	// ID selects one connection.
	ID string
	// ClientIP selects the connections whose clients report that address.
	ClientIP string `json:",omitempty"`
	// Local leaves the other nodes out.
	Local bool
}

// GRPCStatus summarises a node's gRPC port. Counters start at zero with the process.
type GRPCStatus struct {
	Connections, Subscriptions int
	// Clients counts open connections by client name and version, such as
	// `Nacos-Java-Client:v2.5.1`. Beyond the 20 most common, they count as "other".
	Clients map[string]int
	// Pushes counts the lists sent, Acked those acknowledged; AckMean is the mean time between.
	Pushes, Acked uint64
	AckMean       time.Duration
	// Ended counts closed connections by reason.
	Ended map[string]uint64
}
