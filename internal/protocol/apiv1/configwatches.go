package apiv1

// ConfigWatch is a configuration that one client listens to.
type ConfigWatch struct {
	ConfigKey
	App     string `json:"app,omitempty" doc:"The application's name, if the client gives one."`
	Node    string `json:"node"`
	Current bool   `json:"current" doc:"It has cached the content that it is served."`
	Missing bool   `json:"missing,omitempty" doc:"The configuration does not exist."`
}

// ConfigWatches says which configurations the clients at an address listen to.
type ConfigWatches struct {
	Items      []ConfigWatch `json:"items" doc:"Those that the caller may read, by name, up to the limit."`
	Total      int           `json:"total"`
	Unanswered []string      `json:"unanswered,omitempty" doc:"Members that did not respond; their listeners are missing."`
}
