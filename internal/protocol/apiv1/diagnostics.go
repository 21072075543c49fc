package apiv1

import "time"

// Verification compares the replicated state of all members at one log index.
type Verification struct {
	Index    uint64       `json:"index"`
	Equal    bool         `json:"equal" doc:"All members that have a digest have the same one."`
	Nodes    []NodeDigest `json:"nodes"`
	Services []ServiceKey `json:"differingServices" doc:"At most 100, without those that changed after the index."`
	Configs  []ConfigKey  `json:"differingConfigs,omitempty" doc:"At most 100, without those that changed meanwhile."`
}

// NodeDigest is the part of one member in a Verification.
type NodeDigest struct {
	ID     string `json:"id"`
	Digest string `json:"digest,omitempty"`
	Error  string `json:"error,omitempty" doc:"Why there is no digest."`
}

// Diagnostics is what each member measures of its machine and its peers.
type Diagnostics struct {
	Nodes       []NodeDiagnostics `json:"nodes" doc:"By id."`
	Unreachable []string          `json:"unreachable" doc:"Ids of the members that did not answer."`
}

// NodeDiagnostics are the measurements of one member. A number is 0 where it is unknown.
type NodeDiagnostics struct {
	ID             string       `json:"id"`
	Version        string       `json:"version"`
	HTTPAddress    string       `json:"httpAddress" doc:"As advertised to clients."`
	PeerAddress    string       `json:"peerAddress" doc:"As advertised to members."`
	GRPCPort       int          `json:"grpcPort" doc:"0 when gRPC is off."`
	FreeDisk       uint64       `json:"freeDiskBytes"`
	Appends        uint64       `json:"appends" doc:"Synced appends to the log since the start."`
	AppendP99      Duration     `json:"appendP99" doc:"Upper bound of the histogram bucket."`
	OpenFiles      uint64       `json:"openFiles"`
	MaxOpenFiles   uint64       `json:"maxOpenFiles"`
	MaxConnections int          `json:"maxConnections" doc:"As configured."`
	FitConnections int          `json:"fitConnections" doc:"What the limit on open files leaves of maxConnections."`
	FoundsAlone    bool         `json:"foundsAlone,omitempty" doc:"It has fellow members, but --join names none of them."`
	LogAhead       Duration     `json:"logAhead,omitempty" doc:"How far the time of the log is in the future."`
	Peers          []PeerProbe  `json:"peers"`
	Memory         *NodeMemory  `json:"memory,omitempty"`
	Details        *NodeDetails `json:"details,omitempty"`

	Certificates         []Certificate `json:"certificates,omitempty" doc:"One for each port with TLS."`
	Auth                 bool          `json:"auth,omitempty" doc:"Everybody needs a login: authMode is on."`
	AuthMode             string        `json:"authMode,omitempty" enum:"off,remote,on" doc:"Who needs a login at this node, as in Identity."`
	AuthSetting          string        `json:"authSetting,omitempty" enum:"off,on" doc:"The node's own --auth. Absent if it has none."`
	AuthStored           string        `json:"authStored,omitempty" enum:"off,remote,on" doc:"The cluster's stored decision. Absent until there is one."`
	StrictPasswordChange bool          `json:"strictPasswordChange,omitempty" doc:"The flag --auth-strict-password-change."`

	Tokens []TokenUse `json:"tokens,omitempty" doc:"The API tokens that were used on it in the last 8 days, since its start. At most 1000."`

	Questions []Question `json:"questions,omitempty" doc:"What the variables of Nacos' image leave open on this node."`

	OversizedLists []OversizedList `json:"oversizedLists,omitempty" doc:"At most 100."`

	ProxyHints []ProxyHint `json:"proxyHints,omitempty" doc:"Of the last ten minutes, one for each port and kind."`

	OldMembers   []string `json:"oldMembers,omitempty" doc:"Nodes that dial it with the data of a cluster that a recovery replaced."`
	OutOfContact []string `json:"outOfContact,omitempty" doc:"On the leader: the members that writes do not wait for."`

	SignIn string `json:"signIn,omitempty" doc:"A digest of the settings of LDAP and OpenID Connect, if either is on."`

	ConfigServiceOff bool     `json:"configServiceOff,omitempty"`
	AwaitsImport     bool     `json:"awaitsImport,omitempty" doc:"Until empty-cluster protection is turned off, Nacos' clients cannot publish, and absent configurations are unavailable."`
	ConfigHold       bool     `json:"configHold,omitempty" doc:"Listeners are not told that configurations without history are gone."`
	WideRoles        []string `json:"wideRoles,omitempty" doc:"Roles with a permission that covers configurations without naming them."`

	LockedOutListener string `json:"lockedOutListener,omitempty" doc:"Under empty-cluster protection: the address of a listener that reports a content, and is refused for its credentials or permissions."`
}

// ProxyHint is the last connection that showed one mistake in the setup of a proxy.
type ProxyHint struct {
	Port    string   `json:"port" enum:"HTTP,gRPC"`
	Peer    string   `json:"peer" doc:"The address that it came from."`
	Age     Duration `json:"age"`
	Summary string   `json:"summary"`
	Advice  string   `json:"advice"`
}

// OversizedList is a service whose list was too large for a gRPC client, and still is.
type OversizedList struct {
	ServiceKey
	Bytes uint64 `json:"bytes" doc:"Approximate size of a message with the list."`
	Limit uint64 `json:"limitBytes" doc:"What the client is sent at most."`
}

// Certificate describes the certificate that one port uses.
type Certificate struct {
	Port        string    `json:"port" enum:"peer,http,grpc"`
	ExpiresAt   time.Time `json:"expiresAt"`
	CAExpiresAt time.Time `json:"caExpiresAt,omitzero" doc:"When an issuer, or the last certificate of the CA file, ends."`
	Problem     string    `json:"problem,omitempty" doc:"Why the other side would refuse the certificate."`
	NotYetValid bool      `json:"notYetValid,omitempty" doc:"The problem is, at least in part, a period that has not begun."`
	Refused     string    `json:"refused,omitempty" doc:"Why the files on disk are not the ones in use."`
}

// PeerProbe is the result of a new connection to a member's advertised peer address. A node
// probes itself too and, before it has a cluster, the addresses that it is to join. Later it
// reports only those of them that lead to another cluster.
type PeerProbe struct {
	ID      string   `json:"id,omitempty"`
	Address string   `json:"address"`
	Error   string   `json:"error,omitempty"`
	Reached bool     `json:"reached" doc:"The TCP connection was made; an error then comes from the handshake."`
	Behind  Duration `json:"clockBehind,omitempty" doc:"The peer's clock is behind this node's by at least so much."`

	RoundTrip Duration `json:"roundTrip,omitempty" doc:"The shortest of three calls on an open connection."`

	Clusters []string `json:"clusters,omitempty" doc:"If the handshake fails because the peer is of another cluster: the ids that the refusal names, one or two."`
}

// NodeDetails are the parts of a debug bundle that only a node has. They hold no secret.
type NodeDetails struct {
	Settings   map[string]string `json:"settings"`
	Metrics    string            `json:"metrics" doc:"Prometheus text format."`
	Goroutines string            `json:"goroutines" doc:"Stacks with their counts, without arguments."`
}
