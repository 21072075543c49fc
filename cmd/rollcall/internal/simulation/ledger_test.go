package simulation

import (
	"context"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// entry is an instance or a configuration that one writer has to itself. A value is an instance's weight
// and version, or a configuration's type and content, with a space in between.
type entry struct {
	judge.Key // is named by its address or dataId
	namespace string
	isConfig  bool
	// unanswered are the reads that failed.
	unanswered []judge.Read
}

const ledger = "ledger" // the entries' service or group

func configTarget(namespace, group, dataID string) string {
	return "/nacos/v1/cs/configs?tenant=" + namespace + "&group=" + group + "&dataId=" + dataID
}

func (e *entry) target() string {
	if e.isConfig {
		return configTarget(e.namespace, ledger, e.Name)
	}
	return "/nacos/v1/ns/instance?serviceName=" + ledger + "&port=80&ip=" + e.Name + "&namespaceId=" + e.namespace
}

// newValue returns a value that the entry has not had, and the parameters that write it.
func (e *entry) newValue(r *rand.Rand) (string, url.Values) {
	version := fmt.Sprintf("%s%s-%d", e.namespace, e.Name, len(e.Writes)+1)
	if e.isConfig {
		kind := pick(r, "text", "yaml", "properties")
		return kind + " " + version, url.Values{"type": {kind}, "content": {version}}
	}
	params, _ := url.ParseQuery(cluster.Lasting) // is well-formed
	params.Set("weight", pick(r, "1", "0.5", "2", "70"))
	params.Set("metadata", fmt.Sprintf(`{"version":%q,%s`, version, params.Get("metadata")[1:]))
	return params.Get("weight") + " " + version, params
}

func md5Of(value string) string {
	_, content, _ := strings.Cut(value, " ")
	return fmt.Sprintf("%x", md5.Sum([]byte(content)))
}

// badInput spoils a write. The error must have the text named.
type badInput struct{ param, value, named string }

func (e *entry) badInputs() []badInput {
	if e.isConfig {
		return []badInput{{"content", " ", "content"}, {"betaIps", "nobody", "nobody"}, {"desc", strings.Repeat("d", 129), "desc"},
			{"config_tags", "a,b,c,d,e,f", "tags"}, {"tag", strings.Repeat("t", 17), "tag"}}
	}
	return []badInput{{"weight", "heavy", "heavy"}, {"weight", "NaN", "NaN"}, {"metadata", "{broken", "metadata"}, {"clusterName", "no such", "no such"}}
}

// shownEntry is an entry as the routes return it.
type shownEntry struct {
	IP, DataID, Type, Content string
	Weight                    float64
	Metadata                  struct{ Version string }
}

func (s shownEntry) value() string {
	if s.DataID != "" {
		return s.Type + " " + s.Content
	}
	return fmt.Sprint(s.Weight, " ", s.Metadata.Version)
}

// read records what a node shows.
func (e *entry) read(client *http.Client, node int, more string) {
	read := judge.Read{Node: nodeID(node), Span: judge.Span{From: time.Now()}}
	if e.isConfig {
		more += "&show=all"
	}
	status, body, err := request(context.Background(), client, http.MethodGet, node, e.target()+more)
	read.To = time.Now()
	var shown shownEntry
	switch {
	case err != nil || status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout:
		e.unanswered = append(e.unanswered, read)
		return
	case status == http.StatusOK && json.Unmarshal([]byte(body), &shown) == nil:
		read.Value = shown.value()
	case status == http.StatusForbidden:
		read.Value = body
	}
	e.Reads = append(e.Reads, read)
}

// readLedger returns the values that a node has in a namespace, by name.
func readLedger(client *http.Client, node int, namespace string) (map[string]string, error) {
	values := map[string]string{}
	for _, target := range []string{
		"/nacos/v1/ns/instance/list?serviceName=" + ledger + "&namespaceId=" + namespace,
		configTarget(namespace, ledger, "") + "&search=accurate&pageNo=1&pageSize=10000",
	} {
		var all struct{ Hosts, PageItems []shownEntry }
		status, body, err := request(context.Background(), client, http.MethodGet, node, target)
		if err != nil || status != http.StatusOK || json.Unmarshal([]byte(body), &all) != nil {
			return nil, fmt.Errorf("%d %.200s: %w", status, body, err)
		}
		for _, shown := range append(all.Hosts, all.PageItems...) {
			values[shown.IP+shown.DataID] = shown.value()
		}
	}
	return values, nil
}

func (s setup) everyNamespace() []string {
	if s.has(withNamespaces) {
		return []string{"", otherNamespace}
	}
	return []string{""}
}
