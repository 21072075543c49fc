package request

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

// Agent is the kind and version of a client library, told by its User-Agent.
type Agent struct {
	// Kind is the kind of library.
	Kind    AgentKind
	version [3]int
}

// AgentKind is a kind of client library.
type AgentKind uint8

// The kinds of client libraries.
const (
	AgentUnknown AgentKind = iota
	AgentJava
	AgentGo
	AgentC
	AgentCSharp
	AgentDNS
	AgentPython
)

// agentPrefixes are matched case by case, as in Nacos; the version follows `:v`.
var agentPrefixes = [...]struct {
	prefix string
	kind   AgentKind
}{
	{"Nacos-Java-Client", AgentJava},
	{"Nacos-Go-Client", AgentGo},
	{"Nacos-go-Client", AgentGo}, // the first release; Nacos does not know it
	{"Nacos-Python-Client", AgentPython},
	{"Nacos-CSharp-Client", AgentCSharp},
	{"Nacos-C-Client", AgentC},
	{"vip-client4cpp", AgentC},
	{"Nacos-DNS", AgentDNS},
}

// Agent tells what kind of client sends the request. The 0.x Java clients name
// themselves in Client-Version alone and leave the JDK's User-Agent, so of both headers
// the one with a known prefix counts, User-Agent first.
func (r *Context) Agent() Agent {
	_, a := r.AgentHeader()
	return a
}

// AgentHeader returns the kind of the client and the header that names it. For an unknown one, that is the first there is.
func (r *Context) AgentHeader() (header string, a Agent) {
	h := r.Gin.Request.Header
	if v := h["User-Agent"]; len(v) > 0 {
		header = v[0]
		if a := parseAgent(header); a.Kind != AgentUnknown {
			return header, a
		}
	}
	if v := h["Client-Version"]; len(v) > 0 {
		if a := parseAgent(v[0]); a.Kind != AgentUnknown || header == "" {
			return v[0], a
		}
	}
	return header, Agent{}
}

// FromSDK reports whether a client library sends the request: one of a known kind, rollcall's own,
// or one that names itself Nacos-<language>-Client. Scripts that pose as Nacos-Server are none.
func (r *Context) FromSDK() bool {
	header, a := r.AgentHeader()
	name, _, _ := strings.Cut(strings.ToLower(header), ":")
	return a.Kind != AgentUnknown || strings.HasPrefix(name, "nacos-") && strings.HasSuffix(name, "-client") ||
		strings.HasPrefix(r.Gin.GetHeader("Client-Version"), "rollcall-go:")
}

func parseAgent(header string) Agent {
	for _, p := range agentPrefixes {
		if !strings.HasPrefix(header, p.prefix) {
			continue
		}
		version, ok := parseVersion(header[len(p.prefix):])
		if !ok {
			return Agent{}
		}
		return Agent{p.kind, version}
	}
	return Agent{}
}

// parseVersion reads `:v1.4.7`, of which each part may be followed by other text. No
// `:v` at all is version 0; `:v` without a number is no version.
func parseVersion(s string) (v [3]int, ok bool) {
	_, s, found := strings.Cut(s, ":v")
	if !found {
		return v, true
	}
	for i := range v {
		n := jsonscan.Digits(s, 0)
		if n == 0 || n > 6 {
			return v, i > 0
		}
		v[i], _ = Integer(s[:n])
		if s = s[n:]; s == "" || s[0] != '.' {
			return v, true
		}
		s = s[1:]
	}
	return v, true
}

// Grouped tells whether the client expects `group@@name` where older ones and those in
// other languages expect the bare name: the Java client since 1.0.0.
func (a Agent) Grouped() bool { return a.Kind == AgentJava && a.version[0] >= 1 }

// RegistersByPut reports whether the request is from a Java SDK before 1.0.0, most of which register by PUT.
func (r *Context) RegistersByPut() bool {
	a := r.Agent()
	first := strings.HasPrefix(r.Gin.GetHeader("Client-Version"), "Nacos-Client-0.") // up to 0.2.0
	before1 := a.version[0] == 0 && a.version[1] > 0
	return first || a.Kind == AgentJava && before1
}

// pushFrom are the kinds that understand UDP pushes, from a version on (Nacos 1.4.7).
var pushFrom = map[AgentKind][3]int{
	AgentJava: {0, 1, 0}, AgentGo: {0, 1, 0}, AgentC: {1, 0, 12}, AgentCSharp: {0, 9, 0}, AgentDNS: {0, 4, 3},
}

// Pushable tells whether the client listens for UDP pushes.
func (a Agent) Pushable() bool {
	from, known := pushFrom[a.Kind]
	return known && slices.Compare(a.version[:], from[:]) >= 0
}
