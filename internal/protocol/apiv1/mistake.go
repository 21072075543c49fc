package apiv1

import "time"

// The kinds of a Mistake.
const (
	MistakeRefused     = "refused"
	MistakeUnprepared  = "unprepared"
	MistakeMissing     = "missing_config"
	MistakeUnconnected = "unconnected"
	MistakeNamespace   = "namespace_name"
	MistakeUnwatched   = "unwatched"
	MistakePlainText   = "plain_text"
)

// What the client of a Mistake asks for.
const (
	ActionRegister    = "register"
	ActionDiscover    = "discover"
	ActionReadConfig  = "read_config"
	ActionWriteConfig = "write_config"
	ActionLogin       = "login"
	ActionConnect     = "connect"
)

// Why a client is refused.
const (
	CauseNoCredentials  = "no_credentials"
	CauseLoginRefused   = "login_refused"
	CauseBadCredentials = "bad_credentials"
	CauseExpired        = "expired"
	CauseClock          = "clock"
	CauseForbidden      = "forbidden"
	CausePlainText      = "plain_text"
)

const (
	// RequiresTLS is the body of the 403 with which a node refuses plain HTTP.
	RequiresTLS = "this port requires TLS: use https://"
	// DoctorAgent is the User-Agent of rollcall doctor, which is not counted among the clients in plain text.
	DoctorAgent = "rollcall-doctor"
)

// Mistake is a client that is set up wrongly.
type Mistake struct {
	Kind  string `json:"kind" enum:"refused,unprepared,missing_config,namespace_name,unconnected,unwatched,plain_text" doc:"plain_text: it is served without TLS, and --tls-required would refuse it; for administrators. unconnected: it has logged in and done nothing since, as when its gRPC port is blocked; for administrators. unprepared: it needs no login now, but --auth would refuse it. missing_config: it listens to a configuration that does not exist, and a similar one does; with last, it has only read it. unwatched: it has read a configuration, and does not listen to it. namespace_name: it gives a namespace's name as an id; only this kind is a problem."`
	Cause string `json:"cause,omitempty" doc:"no_credentials, login_refused, bad_credentials, expired, clock, forbidden or plain_text."`

	Address string `json:"address" doc:"As the client gives it, or else that of its connection."`
	Via     string `json:"via,omitempty" doc:"The address of the connection, if it differs."`
	App     string `json:"app,omitempty" doc:"The application's name, if the client gives one."`
	Agent   string `json:"agent,omitempty"`
	User    string `json:"user,omitempty" doc:"Its account. Only administrators see one that the client has not proved."`

	Action    string `json:"action" enum:"register,discover,read_config,write_config,login,connect"`
	Namespace string `json:"namespace,omitempty"`
	Group     string `json:"group,omitempty"`
	Name      string `json:"name,omitempty" doc:"The service or dataId that it asks for."`
	More      int    `json:"more,omitempty" doc:"How many other names it is refused for the same cause."`

	NearMiss       *ConfigNearMiss `json:"nearMiss,omitempty"`
	MeantNamespace string          `json:"meantNamespace,omitempty" doc:"The id that it should give in place of a namespace's name."`

	Last    time.Time `json:"last,omitzero" doc:"When it last happened."`
	Summary string    `json:"summary" doc:"What the client does, without its address."`
	Advice  string    `json:"advice" doc:"What to change, with the settings as Spring Cloud or Dubbo spell them if it may use those."`
	Dubbo   bool      `json:"dubbo,omitempty" doc:"It asks for one of Dubbo's names, so the advice has Dubbo's settings."`
	// OtherSDK is false if the client has not named its SDK.
	OtherSDK bool `json:"otherSdk,omitempty" doc:"Its SDK is not Java's, so the advice names no framework's settings."`
}

// ConfigNearMiss is the configuration that a listener probably means.
type ConfigNearMiss struct {
	ConfigKey
	Differs string `json:"differs" doc:"Some of namespace, group, name and extension, separated by commas."`
}

// IsProblem reports whether it changes the exit code of rollcall problems.
func (m Mistake) IsProblem() bool { return m.Kind == MistakeNamespace }

// Client spells where the client is.
func (m Mistake) Client() string {
	if m.Via == "" {
		return m.Address
	}
	return m.Address + " via " + m.Via
}

// Sentence says who does what.
func (m Mistake) Sentence() string {
	if m.App == "" {
		return m.Client() + " " + m.Summary
	}
	return m.App + " at " + m.Client() + " " + m.Summary
}

// Mistakes are those that the caller may see.
type Mistakes struct {
	Items []Mistake `json:"items" doc:"At most 100. Problems come first, and then hosts with few."`
	Notes []string  `json:"notes,omitempty" doc:"One sentence for each reason why some may be missing."`

	Reads []ConfigRead `json:"reads,omitempty" doc:"Only with address and the kind missing_config or unwatched: up to 100 configurations that its gRPC clients have read at their start without listening to them, the newest first."`
}

// ConfigRead is the last read of a configuration from one address.
type ConfigRead struct {
	ConfigKey
	Found bool      `json:"found" doc:"It got a content."`
	Last  time.Time `json:"last"`
}
