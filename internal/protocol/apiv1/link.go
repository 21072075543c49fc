package apiv1

import "time"

// The states of a mirror. Only MirrorLive is as it should be.
const (
	MirrorLive       = "live"
	MirrorConnecting = "connecting" // it has never had a whole copy
	MirrorHolding    = "holding"    // the source has lost its data, and its old instances stay until their clients have returned
	MirrorIncomplete = "incomplete" // a quota or the state budget leaves no room for all instances
	MirrorStale      = "stale"      // the source cannot be read
	MirrorExpired    = "expired"    // it was stale for its TTL, and has been emptied
)

// Links is what a cluster mirrors and lends, in the namespaces that the caller may read.
type Links struct {
	Mirrors []Mirror `json:"mirrors"`
	Loans   []Loan   `json:"loans"`
}

// Mirror is a namespace that a link keeps equal to one of another cluster.
type Mirror struct {
	Namespace string    `json:"namespace"`
	Link      string    `json:"link"`
	Source    string    `json:"source" doc:"The namespace in the other cluster."`
	State     string    `json:"state" enum:"live,connecting,holding,incomplete,stale,expired" doc:"holding: it is resynchronizing with a source that has lost its data."`
	Instances int64     `json:"instances"`
	Contact   time.Time `json:"contact,omitzero" doc:"When it was last recorded as equal to its source. An idle link records that about every 15 s."`
	AgeMs     int64     `json:"ageMs" doc:"The time since contact; 0 without one."`
	TTLMs     int64     `json:"ttlMs" doc:"The age at which it is emptied, unless it is kept."`
	KeptUntil time.Time `json:"keptUntil,omitzero" doc:"An administrator keeps it until then, whatever its age."`
	Problem   string    `json:"problem,omitempty" doc:"Why it is not live."`
}

// Condition is the state for people, with the end of a keep.
func (m *Mirror) Condition() string {
	if m.KeptUntil.IsZero() {
		return m.State
	}
	return m.State + ", kept until " + m.KeptUntil.UTC().Format(time.RFC3339)
}

// MirrorKeep asks that a mirror is not emptied for its age.
type MirrorKeep struct {
	For Duration `json:"for" doc:"From now: 1m to 168h. It replaces an earlier deadline, and 0s removes that."`
}

// KeptMirror is the result of a MirrorKeep.
type KeptMirror struct {
	Result
	KeptUntil time.Time `json:"keptUntil,omitzero"`
}

// Loan is a namespace that another cluster may mirror.
type Loan struct {
	Namespace string `json:"namespace"`
	Link      string `json:"link"`
	Expired   bool   `json:"expired" doc:"The other cluster has not read it for so long that its export lease has expired: propagation checks skip it if it does not respond."`
}

// LinkFindings is what the members have found wrong with their links.
type LinkFindings struct {
	Links      []string      `json:"links" doc:"Those in the settings of any member that responded."`
	Findings   []LinkFinding `json:"findings"`
	Tokens     []LinkToken   `json:"tokens,omitempty" doc:"Only those whose end the other cluster tells."`
	Unanswered []string      `json:"unanswered,omitempty" doc:"Members that did not respond."`
}

// LinkFinding is one thing that is wrong with a link.
type LinkFinding struct {
	Link          string `json:"link"`
	Node          string `json:"node,omitempty" doc:"The member that found it."`
	Problem       string `json:"problem"`
	Unreachable   bool   `json:"unreachable,omitempty" doc:"A server did not respond or was not ready, so the settings may be right."`
	OthersRespond bool   `json:"othersRespond,omitempty" doc:"The member reaches another server of the link."`
}

// LinkToken is the API token with which a member calls the other cluster.
type LinkToken struct {
	Link      string    `json:"link"`
	Node      string    `json:"node"`
	ExpiresAt time.Time `json:"expiresAt"`
}

// The rest travels between linked clusters.

// LinkEnd is one cluster's side of a link.
type LinkEnd struct {
	Cluster    string   `json:"cluster"`
	Ready      bool     `json:"ready" doc:"Its feature level has links."`
	Configured bool     `json:"configured" doc:"The node's settings have the link."`
	Lends      []string `json:"lends" doc:"The exported namespaces that the caller may read."`
	Mirrors    []string `json:"mirrors" doc:"The sources of those mirrors that the caller may read."`
	Hidden     int      `json:"hidden" doc:"How many of the link's namespaces the caller may not read."`

	TokenExpiresAt time.Time `json:"tokenExpiresAt,omitzero" doc:"The end of the caller's API token."`
}

// LinkChange is one item of what a mirror lacks. The first has only Head. Each other is an instance, and those of one service are adjacent.
type LinkChange struct {
	Head *LinkHead `json:"head,omitempty"`

	Service    string            `json:"service,omitempty" doc:"GROUP@@NAME."`
	Cluster    string            `json:"cluster,omitempty"`
	IP         string            `json:"ip,omitempty"`
	Port       uint16            `json:"port,omitempty"`
	Removed    bool              `json:"removed,omitempty"`
	TimedOut   bool              `json:"timedOut,omitempty" doc:"It was removed because its client was silent, or did not reconnect."`
	Disabled   bool              `json:"disabled,omitempty"`
	Unhealthy  bool              `json:"unhealthy,omitempty"`
	Weight     float64           `json:"weight,omitempty"`
	App        string            `json:"app,omitempty"`
	InstanceID string            `json:"instanceId,omitempty"`
	Metadata   map[string]string `json:"metadata,omitempty"`
}

// LinkHead says which state the changes lead to.
type LinkHead struct {
	Cluster  string `json:"cluster"`
	Index    uint64 `json:"index"`
	Full     bool   `json:"full,omitempty" doc:"All instances follow, and replace the earlier ones."`
	TTLMs    int64  `json:"ttlMs" doc:"How long the mirror may stay without another response."`
	ReturnMs int64  `json:"returnMs" doc:"How long clients may need to register again."`
}

// LinkWait is the part of a wait that a source hands to the cluster with the mirror.
type LinkWait struct {
	Link      string `json:"link" example:"east-west"`
	Namespace string `json:"namespace" example:"public" doc:"At the source."`
	Cluster   string `json:"cluster" doc:"The id of the source."`
	Index     uint64 `json:"index" doc:"The source's changes up to this must have arrived."`
	Revision  uint64 `json:"revision,omitempty" doc:"An earlier index, if consumers need only the changes up to it."`

	FirstReader string `json:"firstReader,omitempty" doc:"The id of the first cluster that has read the namespace."`

	Services  []string       `json:"services,omitempty" maxItems:"256" doc:"GROUP@@NAME."`
	Instances []string       `json:"instances,omitempty" maxItems:"64"`
	InCluster string         `json:"inCluster,omitempty" doc:"The cluster name of the instances."`
	Selector  *DrainSelector `json:"selector,omitempty" doc:"With it, services only names those in which it matches at the source."`
	End       bool           `json:"end,omitempty" doc:"The standing drain has ended."`

	Ignore    []string `json:"ignore,omitempty" maxItems:"32"`
	TimeoutMs int64    `json:"timeoutMs" minimum:"0" maximum:"300000"`
	SpentMs   int64    `json:"spentMs,omitempty" minimum:"0" maximum:"300000" doc:"The part of the timeout that has passed."`
	Limit     int      `json:"limit" minimum:"0" maximum:"1000"`

	// LoanExpired travels in LoanExpiredHeader, because older nodes refuse unknown fields.
	LoanExpired bool `json:"-"`
}

// LoanExpiredHeader, with the value "true", says that the source has sent nothing for longer than a mirror lasts. No copy from
// before the change can then be on its way, so an empty mirror cannot get the instances back.
const LoanExpiredHeader = "X-Rollcall-Loan-Expired"
