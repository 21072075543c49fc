package apiv1

// ConfigChangeEntry is one version in the list of changes.
type ConfigChangeEntry struct {
	ConfigKey
	ConfigVersion
	Folded int `json:"folded,omitempty" doc:"With fold: how many versions the write has made, of which this is the first."`
}

// ConfigList is a page of configurations.
type ConfigList struct {
	Page[ConfigSummary]
	Groups []string `json:"groups,omitempty" doc:"With groups: the first 1,000 groups of the configurations on all pages, by name."`
}

// ConfigUsage is the estimated memory of configurations.
type ConfigUsage struct {
	Contents int64 `json:"contentBytes" doc:"The present contents."`
	History  int64 `json:"historyBytes" doc:"All other versions."`
	Spare    int64 `json:"spareBytes" doc:"The size of the old versions that can be pruned: all but the previous and the deleted contents."`
}

// Total is the memory of contents and history.
func (u ConfigUsage) Total() int64 { return u.Contents + u.History }

// ConfigHolder is what one configuration holds.
type ConfigHolder struct {
	ConfigKey
	ConfigUsage
	Versions int  `json:"versions"`
	Deleted  bool `json:"deleted,omitempty"`
}

// ConfigMemory says who holds the memory of configurations.
type ConfigMemory struct {
	ConfigUsage
	HistoryShareBytes int64          `json:"historyShareBytes" doc:"Of this member's own budget; 0 when that is off."`
	LargestNamespace  string         `json:"largestNamespace"`
	LargestUsage      ConfigUsage    `json:"largestNamespaceUsage"`
	LargestKeys       []ConfigHolder `json:"largestKeys" doc:"Up to three."`
}

// ConfigCut names the versions of one configuration that a trim removes.
type ConfigCut struct {
	ConfigKey
	Through uint64 `json:"through" doc:"Versions up to this revision go, and of any revision those whose text another one has. Present and previous contents always stay."`
}

// ConfigTrimItem is one line of the plan of a trim.
type ConfigTrimItem struct {
	ConfigCut
	Versions   int   `json:"versions" doc:"How many go."`
	Left       int   `json:"left" doc:"How many stay."`
	FreedBytes int64 `json:"freedBytes"`
}

// MaxConfigCuts bounds the Cuts of a ConfigTrim.
const MaxConfigCuts = 1000

// ConfigTrim removes old versions.
type ConfigTrim struct {
	Cuts []ConfigCut `json:"cuts" minItems:"1" maxItems:"1000"`
}
