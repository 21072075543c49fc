package apiv1

// Claim is the registration of an instance by an open gRPC connection.
type Claim struct {
	Address    string `json:"address" doc:"The client's, as it gives it, or else that of its connection."`
	Via        string `json:"via,omitempty" doc:"The address of the connection, if it differs."`
	Agent      string `json:"agent,omitempty"`
	Connection string `json:"connection"`
	Shown      bool   `json:"shown" doc:"Consumers get the values of this registration. It takes precedence over the others."`
}

// SharedAddress is an instance that several hosts have claimed for a minute.
type SharedAddress struct {
	Address string   `json:"address" example:"172.17.0.2:8080"`
	Hosts   []string `json:"hosts" doc:"The first five."`
	Total   int      `json:"total" doc:"The number of hosts."`
	Dubbo   bool     `json:"dubbo,omitempty" doc:"Dubbo has registered it, so the summary names its setting."`
	Summary string   `json:"summary"`
}

// Awaited is an instance that is listed only because its client may reconnect.
type Awaited struct {
	Address string   `json:"address"`
	Left    Duration `json:"left,omitempty" doc:"About how much longer it stays; absent if the leader does not say."`
}
