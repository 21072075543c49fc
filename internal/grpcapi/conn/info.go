package conn

import (
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Info is what a client says of itself. It decides whether the client hears of services at all, and
// in what form; never what it may do.
type Info struct {
	// Version is its name and version, `Nacos-Java-Client:v2.5.1`.
	Version string
	// Module is what the connection is for: naming, config, lock.
	Module string
	// App is the application's name, "" when it has none.
	App string
	// ClientIP is its own idea of its address.
	ClientIP string

	namespace string // Java and Go name none
	dial      consumers.Dial
}

// ModuleNaming is the module of a connection that publishes and subscribes.
const ModuleNaming = "naming"

// ModuleConfig is the module of a connection that reads and listens to configurations.
const ModuleConfig = "config"

// NewInfo reads what a connection's first message says. Texts are cut at their limits and
// freed of control characters.
func NewInfo(m message.ConnectionSetup, clientIP string) Info {
	app := string(m.Labels["AppName"])
	if app == "unknown" {
		app = ""
	}
	module := string(m.Labels["module"])
	if module == "" {
		module = ModuleNaming
	}
	return Info{
		Version: clean(string(m.ClientVersion)), Module: clean(module), App: clean(app), ClientIP: clean(clientIP),
		namespace: clean(string(m.Tenant)), dial: dialOf(string(m.Labels["rollcall.dial"])),
	}
}

// dialOf reads a label of the form SESSION.NUMBER, in which neither is 0. It ignores any other.
func dialOf(label string) consumers.Dial {
	left, right, _ := strings.Cut(label, ".")
	session, badSession := strconv.ParseUint(left, 10, 64)
	number, badNumber := strconv.ParseUint(right, 10, 64)
	if badSession != nil || badNumber != nil || session == 0 || number == 0 {
		return consumers.Dial{}
	}
	return consumers.Dial{Session: session, Number: number}
}

func clean(s string) string {
	if len(s) > registry.MaxSessionText {
		s = strings.Clone(s[:registry.MaxSessionText]) // a slice would keep the whole text alive
	}
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == '\uFFFD' {
			return -1
		}
		return r
	}, s)
}

// Kind is the client's language and release, out of a bounded set: what metrics count by.
func (i Info) Kind() string { return sdk.Label(i.Version) }

// moduleLabel is the module out of a bounded set.
func (i Info) moduleLabel() string {
	switch i.Module {
	case ModuleNaming, ModuleConfig, "lock", "ai":
		return i.Module
	}
	return "other"
}
