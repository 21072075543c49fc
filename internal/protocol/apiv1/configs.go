package apiv1

import "time"

// ConfigKey names a configuration.
type ConfigKey struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
}

func (k ConfigKey) String() string { return k.Namespace + "/" + k.Group + "/" + k.DataID }

// ConfigAttributes describe a configuration. Only the type reaches the clients that read it.
type ConfigAttributes struct {
	Type        string `json:"type,omitempty" doc:"text, properties, yaml, json, xml, html or toml."`
	AppName     string `json:"appName,omitempty"`
	Description string `json:"description,omitempty"`
	Tags        string `json:"tags,omitempty" doc:"Labels for searches, separated by commas."`
	Use         string `json:"use,omitempty"`
	Effect      string `json:"effect,omitempty"`
	Schema      string `json:"schema,omitempty"`
}

// ConfigGray names a gray content and says which clients get it.
type ConfigGray struct {
	Name string `json:"name" example:"beta" doc:"beta goes by address, tag_TAG by tag, any other name by labels."`
	Rule string `json:"rule,omitempty" doc:"IP addresses, the tag, or key=value labels; lists are separated by commas."`
}

// ConfigVersion is what one write made of the formal content or of a gray one, without the text.
type ConfigVersion struct {
	Revision uint64      `json:"revision" doc:"Unique among all configurations; grows with every write."`
	Replaces uint64      `json:"replaces,omitempty" doc:"The revision before; absent for a creation. If that has left a history, the last one before it that is still there."`
	Deleted  bool        `json:"deleted,omitempty"`
	Gray     *ConfigGray `json:"gray,omitempty" doc:"Absent for the formal content."`
	MD5      string      `json:"md5,omitempty"`
	Bytes    int         `json:"bytes"`
	ConfigAttributes
	Time   time.Time `json:"time"`
	Author Origin    `json:"author"`

	Reason   string `json:"reason,omitempty" doc:"As the author gave it."`
	Kind     string `json:"kind,omitempty" enum:"rollback,promote,restore,clone" doc:"Absent for a plain publish or deletion."`
	From     uint64 `json:"from,omitempty" doc:"The revision that the content came from."`
	FromGray string `json:"fromGray,omitempty" doc:"The gray content that it came from."`
	Repeats  bool   `json:"repeats,omitempty" doc:"In a history: it equals the version before."`
}

// The values of ConfigVersion.Kind.
const (
	ConfigKindRollback = "rollback"
	ConfigKindPromote  = "promote"
	ConfigKindRestore  = "restore"
	ConfigKindClone    = "clone"
)

// GrayName is empty for the formal content.
func (v ConfigVersion) GrayName() string {
	if v.Gray == nil {
		return ""
	}
	return v.Gray.Name
}

// ConfigSummary is a configuration without its texts.
type ConfigSummary struct {
	ConfigKey
	Formal    *ConfigVersion  `json:"formal,omitempty" doc:"Absent if it is deleted or has only gray contents."`
	Grays     []ConfigVersion `json:"grays,omitempty" doc:"In the order in which they are tried."`
	Deletion  *ConfigVersion  `json:"deletion,omitempty" doc:"Of a deleted configuration: the version that deleted it."`
	Encrypted bool            `json:"encrypted,omitempty" doc:"The dataId starts with cipher-, so a client's plug-in encrypts the content."`
	Writable  bool            `json:"writable" doc:"The caller may change it."`
	Draftable bool            `json:"draftable,omitempty" doc:"The caller may propose a change of it as a draft."`
}

// Config is one version with its text, and the present state of its configuration.
type Config struct {
	ConfigSummary
	Version          ConfigVersion `json:"version"`
	Content          string        `json:"content"`
	EncryptedDataKey string        `json:"encryptedDataKey,omitempty"`
}

// The values of ConfigChange.Action.
const (
	ConfigPublish  = "publish"
	ConfigDelete   = "delete"
	ConfigPromote  = "promote"
	ConfigRollback = "rollback"
	ConfigPurge    = "purge"
	ConfigClone    = "clone"
)

// ConfigChange is one change of one configuration. A publish keeps the attributes that it omits.
type ConfigChange struct {
	Action    string `json:"action" enum:"publish,delete,promote,rollback,purge,clone" doc:"Deleting the formal content ends the gray ones. promote makes a gray content the formal one. purge, for administrators, also erases the history. clone copies the content and attributes of another configuration."`
	Namespace string `json:"namespace,omitempty" doc:"public by default."`
	Group     string `json:"group,omitempty" doc:"DEFAULT_GROUP by default."`
	DataID    string `json:"dataId" example:"shop.yaml"`

	Gray       *ConfigGray `json:"gray,omitempty" doc:"The gray content to publish, delete or promote. Only a publish needs its rule."`
	Revision   uint64      `json:"revision,omitempty" doc:"For rollback the version to publish again; by default the last formal content that differs. For promote the revision that the gray content must have."`
	IfRevision *uint64     `json:"ifRevision,omitempty" doc:"The revision that the content to be replaced or deleted must have; 0 means that it must not exist."`
	AsOf       *uint64     `json:"asOf,omitempty" doc:"A revision after which no content of the configuration, formal or gray, may have changed. Take it from the step of the plan."`

	From         *ConfigSource `json:"from,omitempty" doc:"For clone."`
	SkipExisting bool          `json:"skipExisting,omitempty" doc:"For publish and clone: leave a content that exists as it is."`
	Force        bool          `json:"force,omitempty" doc:"Do not check the syntax of this content."`

	Content          string  `json:"content,omitempty"`
	EncryptedDataKey *string `json:"encryptedDataKey,omitempty" doc:"Required, even if empty, to publish a cipher- configuration: the caller has encrypted the content."`
	Type             *string `json:"type,omitempty" enum:"text,properties,yaml,json,xml,html,toml" doc:"For a new configuration the default follows the dataId's extension."`
	AppName          *string `json:"appName,omitempty"`
	Description      *string `json:"description,omitempty"`
	Tags             *string `json:"tags,omitempty"`
	Use              *string `json:"use,omitempty"`
	Effect           *string `json:"effect,omitempty"`
	Schema           *string `json:"schema,omitempty"`
}

// ConfigChanges take effect together, in one log entry, or not at all.
type ConfigChanges struct {
	Changes []ConfigChange `json:"changes" minItems:"1" maxItems:"4096" doc:"At most 5 MiB together."`
	Force   bool           `json:"force,omitempty" doc:"Do not check the syntax of any content."`
	Strict  bool           `json:"strict,omitempty" doc:"Refuse a content that gets a warning about its syntax or type."`
	Allow   []string       `json:"allow,omitempty" maxItems:"8" doc:"Codes of the warnings that should not stop the changes: later-change, similar-namespace."`
}

// ConfigResult is the response to ConfigChanges.
type ConfigResult struct {
	Result
	Revisions []uint64 `json:"revisions" doc:"For each change the revision that holds its content; 0 for a deletion."`
	ConfigPlan
}

// CountHeader holds the number of configurations in an export.
const CountHeader = "X-Rollcall-Count"

// The values of ConfigImportItem.Outcome.
const (
	ImportCreated   = "created"
	ImportUpdated   = "updated"
	ImportUnchanged = "unchanged"
	ImportSkipped   = "skipped"
)

// ConfigImportItem is what becomes of one name in a zip.
type ConfigImportItem struct {
	Name    string      `json:"name" doc:"GROUP/DATAID."`
	Outcome string      `json:"outcome" enum:"created,updated,unchanged,skipped"`
	Reason  string      `json:"reason,omitempty" doc:"Why it is skipped."`
	Step    *ConfigStep `json:"step,omitempty" doc:"Absent for an entry that is no configuration."`
	Content string      `json:"content,omitempty" doc:"Only of the entry that the parameter show names."`
}

// ConfigImport is the plan or the result of an import.
type ConfigImport struct {
	Items      []ConfigImportItem `json:"items"`
	Entries    int                `json:"entries" doc:"Log entries that it takes. With one it is all or nothing."`
	Namespace  ConfigTarget       `json:"namespace"`
	AsOf       uint64             `json:"asOf" doc:"Pass it with the import, so that nothing is stored over a change that was made after this plan."`
	Unanswered []string           `json:"unanswered,omitempty" doc:"Members that did not respond; their listeners are not counted."`
	Consent
}

// ConfigListener is one client that listens to a configuration.
type ConfigListener struct {
	Node    string            `json:"node"`
	Address string            `json:"address" doc:"As the client gives it, or else that of its connection."`
	Via     string            `json:"via,omitempty" doc:"The address of the connection, if it differs."`
	Proxied bool              `json:"proxied,omitempty" doc:"The connection comes from a trusted proxy."`
	App     string            `json:"app,omitempty" doc:"The application's name, if the client gives one."`
	Agent   string            `json:"agent,omitempty" doc:"The name and version of a gRPC client's SDK."`
	Tag     string            `json:"tag,omitempty"`
	Labels  map[string]string `json:"labels,omitempty"`

	MD5          string      `json:"md5,omitempty" doc:"Of the content that it has cached; absent if it has none."`
	Holds        uint64      `json:"holds,omitempty" doc:"The revision with that content; absent if the history has none."`
	Gets         uint64      `json:"gets,omitempty" doc:"The revision that it is served now; absent if there is none."`
	Gray         *ConfigGray `json:"gray,omitempty" doc:"The rule by which it is served a gray content."`
	Current      bool        `json:"current" doc:"It has cached the content that it is served."`
	Returned     bool        `json:"betweenPolls,omitempty" doc:"Its long poll has returned and the next has not arrived."`
	Disconnected bool        `json:"disconnected,omitempty" doc:"Its connection ended before it took the new content, and it has not returned."`
}

// Client spells where the listener is.
func (l ConfigListener) Client() string {
	if l.Via == "" {
		return l.Address
	}
	return l.Address + " via " + l.Via
}

// ConfigRollout says which clients hold which revision of a configuration.
type ConfigRollout struct {
	Total      int              `json:"total"`
	Current    int              `json:"current"`
	Missing    bool             `json:"missing,omitempty" doc:"The configuration does not exist."`
	Listeners  []ConfigListener `json:"listeners" doc:"Those that are behind first, up to the limit."`
	Unanswered []string         `json:"unanswered,omitempty" doc:"Members that did not respond; their listeners are missing."`
	Lost       []string         `json:"lost,omitempty" doc:"Those of them that have been silent for so long that their clients have gone elsewhere."`
	Returning  bool             `json:"returning,omitempty" doc:"This node has just restarted, so listeners may be missing that are about to return."`
	Refused    []string         `json:"refused,omitempty" doc:"Where clients want to listen, and are refused for their credentials or permissions: ADDRESS, or ADDRESS via CONNECTION."`
	Chosen     []string         `json:"chosen,omitempty" doc:"With the parameter share: the addresses for the rule of a beta."`
	Verdict    *ConfigVerdict   `json:"verdict,omitempty" doc:"In the response to a POST."`
}

// ConfigWait asks whether a change has arrived.
type ConfigWait struct {
	Step    *ConfigStep `json:"step,omitempty" doc:"The step of a committed change, as its result or its plan has it. Without one, listeners need only have what they are served."`
	OwnBeta bool        `json:"ownBeta,omitempty" doc:"The key's beta was published along with the step, so it is no leftover."`
	Allow   []string    `json:"allow,omitempty" maxItems:"16" doc:"The doubts that should not fail the wait: leftover-beta, absent-address, refused-client, absent-member, no-listener."`
}

// MaxConfigWaits is the most items in ConfigWaits.
const MaxConfigWaits = 100

// ConfigWaits asks whether several changes have arrived.
type ConfigWaits struct {
	Items []KeyedConfigWait `json:"items" minItems:"1" maxItems:"100"`
}

// KeyedConfigWait is a ConfigWait with its configuration.
type KeyedConfigWait struct {
	ConfigKey
	ConfigWait
}

// ConfigRollouts responds to ConfigWaits.
type ConfigRollouts struct {
	Items []ConfigRollout `json:"items" doc:"With verdicts, in the order asked, as far as the node got in two seconds. Ask again for the rest."`
}

// ConfigVerdict says whether the clients that a change is for have it. Ask again until it is done or has a failure.
type ConfigVerdict struct {
	Done     bool     `json:"done"`
	Failure  string   `json:"failure,omitempty" doc:"Why waiting longer is of no use."`
	Pending  []string `json:"pending,omitempty" doc:"Why it is not done, besides the listeners that are behind."`
	Doubts   []string `json:"doubts,omitempty" doc:"The names with which allow would pass some of those reasons, or the failure."`
	Warnings []string `json:"warnings,omitempty" doc:"The doubts that allow has passed."`
	LeftOut  []string `json:"leftOut,omitempty" doc:"The members whose listeners were not waited for."`
	Gray     int      `json:"gray,omitempty" doc:"The listeners that are served a gray content."`
}

// MaxConfigCopies is how many of the Copies of a ConfigHold one node names.
const MaxConfigCopies = 1000

// Protection is what empty-cluster protection covers, or empty while it is off. Each includes the one before.
type Protection string

// The protections.
const (
	ProtectsListeners   Protection = "listeners"
	ProtectsReads       Protection = "reads"
	ProtectsUntilImport Protection = "import"
)

// CoversReads reports whether Nacos' clients get "unavailable" for a configuration without history.
func (p Protection) CoversReads() bool { return p == ProtectsReads || p == ProtectsUntilImport }

// Summary says what a protection that is on does, and how it ends.
func (p Protection) Summary() string {
	switch p {
	case ProtectsListeners:
		return "listeners keep their copies of configurations that the cluster lacks, until a restore or rollcall configs hold --release"
	case ProtectsUntilImport:
		return "clients cannot publish, and configurations that the cluster lacks are unavailable, until an import, a restore or rollcall configs hold --release"
	}
	return "configurations that the cluster lacks are unavailable, so clients keep their copies, until an import, a restore or rollcall configs hold --release"
}

// ConfigHold says whether clients are left their copies of configurations that the cluster has never had.
type ConfigHold struct {
	Set          bool         `json:"set"`
	Protection   Protection   `json:"protection,omitempty" enum:"listeners,reads,import" doc:"What it covers. listeners: they are not told that a configuration without history is gone. reads: such a configuration is also unavailable. import: Nacos' clients cannot publish either."`
	AwaitsImport bool         `json:"awaitsImport,omitempty" doc:"Until empty-cluster protection is turned off, Nacos' clients cannot publish, and absent configurations are unavailable."`
	Copies       []ConfigCopy `json:"copies" doc:"Of the clients that listen now, up to 1,000 keys from each node, and as many of refused ones."`
	Refused      []string     `json:"refused,omitempty" doc:"The addresses of listeners that report a content, and are refused for their credentials or permissions."`
	Stops        []Stop       `json:"stops,omitempty" doc:"Reasons not to turn it off now. A person must confirm these, and a script must name them."`
	Unanswered   []string     `json:"unanswered,omitempty" doc:"Members whose listeners are missing."`
}

// ConfigCopy is a configuration that only clients have.
type ConfigCopy struct {
	ConfigKey
	Address string `json:"address" doc:"One client that has it."`
}
