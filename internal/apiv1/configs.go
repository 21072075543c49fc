package apiv1

// ConfigKey names a configuration.
type ConfigKey struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
}
