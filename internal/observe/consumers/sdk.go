package consumers

import (
	"strings"
	"time"
)

// SDK is how a client library treats its lists with default settings, as far as a node cannot see that.
type SDK struct {
	// KeepsOldList says that it acknowledges a list without instances, but goes on with the last one that had some.
	KeepsOldList bool
	// StartsFromDisk says that a new process may take a list from its disk cache, and then does not subscribe.
	StartsFromDisk bool
	// OmitsNamespace says that the connection of such a process does not tell which namespace it uses.
	OmitsNamespace bool
	// StopsAfterError says that it never polls again after a refusal, and goes on with its list.
	StopsAfterError bool
	// Poll is the interval of a client without pushes, 0 if the library has none.
	Poll time.Duration
	// Reconnect is how long it may need to replace a broken connection, and Redo how long to subscribe again after that.
	Reconnect, Redo time.Duration
}

// sdks are matched by the start of the agent, and the first match counts.
var sdks = []struct {
	agent string
	SDK
}{
	{"Nacos-Java-Client:v1.0.0", SDK{KeepsOldList: true}}, // the Node.js SDK gives this name
	{"Nacos-Java-Client", SDK{Reconnect: time.Second, Redo: 3 * time.Second}},
	{"Nacos-Go-Client", SDK{KeepsOldList: true, StartsFromDisk: true, OmitsNamespace: true, Reconnect: time.Second}},
	{"Nacos-Python-Client:v0", SDK{Poll: 7 * time.Second}},
	{"Nacos-Python-Client:v1", SDK{StopsAfterError: true, Poll: 7 * time.Second}},
	// Python 2 notices a broken connection only at its next health check.
	{"Nacos-Python-Client:v2", SDK{KeepsOldList: true, StartsFromDisk: true, Reconnect: 11 * time.Second, Redo: 30 * time.Second}},
	{"Nacos-Python-Client", SDK{KeepsOldList: true, StartsFromDisk: true, Reconnect: 3 * time.Second, Redo: 30 * time.Second}},
	{"rollcall-go", SDK{Reconnect: time.Second}},
}

// SDKOf looks an agent up. An unknown one gets the longest redo of the known ones.
func SDKOf(agent string) SDK {
	for _, row := range sdks {
		if len(agent) >= len(row.agent) && strings.EqualFold(agent[:len(row.agent)], row.agent) {
			return row.SDK
		}
	}
	return SDK{Reconnect: time.Second, Redo: 30 * time.Second}
}

// KeepsOldList reports whether the consumer's SDK ignores an empty list by default.
func (c *Consumer) KeepsOldList() bool { return !c.Native && SDKOf(c.Agent).KeepsOldList }

// interactive reports whether an agent is curl or a browser. PowerShell and crawlers also call themselves Mozilla.
func interactive(agent string) bool {
	return strings.HasPrefix(agent, "curl/") ||
		strings.HasPrefix(agent, "Mozilla/") && !strings.Contains(agent, "PowerShell") && !strings.Contains(agent, "compatible;")
}
