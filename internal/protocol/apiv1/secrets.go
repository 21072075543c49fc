package apiv1

// SecretsQuery is a text that is about to be shown.
type SecretsQuery struct {
	Content string   `json:"content"`
	Groups  []string `json:"groups,omitempty" maxItems:"2" doc:"The groups that it comes from and goes to. Those of MCP servers and agents have further rules."`
}

// SecretRanges are the parts of a text that look like credentials.
type SecretRanges struct {
	Ranges [][2]int `json:"ranges" doc:"The start and end of each, in UTF-16 code units. They ascend, and each lies within one line."`
}
