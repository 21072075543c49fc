package breadth

import (
	"slices"
	"strings"
)

// The limits of the growth, by what an operation asks for.
const (
	single     = 3 // one host, service, configuration or page
	everything = 12
)

// operation is a command line, or a route of /api/v1 with its query.
//
// In its lines, {host} is an ordinary host, {crowded} the crowdedHost, {client} the connection from {host}, {turn} a new
// number, and {draft} the id of the last draft.
type operation struct {
	line  string
	limit float64
	// note tells it from another with the same line, or says what it works on.
	note string
	exit int
	// prepare, before and after are not measured. The last two are command lines, separated by semicolons.
	prepare       func(*site)
	before, after string
	// sharesCensus says that a node answers it from a census of the last moments, if it has one.
	sharesCensus bool
	// rival, unless nil, takes turns with it at the larger size.
	rival *operation
}

func (op *operation) name() string {
	if op.note == "" {
		return op.line
	}
	return op.line + " (" + op.note + ")"
}

// plain makes an operation of each line.
func plain(limit float64, lines string) (ops []*operation) {
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		ops = append(ops, &operation{line: strings.TrimSpace(line), limit: limit})
	}
	return ops
}

func sharingCensus(ops []*operation) []*operation {
	for _, op := range ops {
		op.sharesCensus = true
	}
	return ops
}

// operations are in the order in which they run: a write can leave things that would change the cost of a read.
func operations() []*operation {
	return slices.Concat(routes(), reads(), backups(), configWrites(), registryWrites(), accountWrites(), drains())
}

// routes have the parameters that the console sends. A page of 1,000 rows is all that a node of the usual size has of most
// things, so its limit is that of everything.
func routes() []*operation {
	return slices.Concat(
		plain(single, `
			/ai?namespace=ns1&limit=25
			/audit?limit=25&fold=true
			/changes?since=1h&limit=25&fold=true
			/clients?client={client}
			/clients?ip={host}&limit=1000
			/clients?app=service-1&limit=1000
			/cluster
			/config?namespace=ns1&dataId=app-1.yaml
			/config/history?namespace=ns1&dataId=app-1.yaml
			/config/rollout?namespace=ns1&dataId=app-1.yaml&limit=1000
			/configs?namespace=ns1&limit=25
			/configs/changes?limit=25
			/configs/drafts?limit=1
			/configs/hold
			/configs/listeners?address={host}
			/drain/plan?ip={host}
			/events?namespace=ns1&service=service-11&limit=1000
			/events?ip={host}&since=1h&limit=1
			/explain?namespace=ns1&service=service-11
			/instances?limit=25
			/instances?ip={host}&limit=1000
			/instances?client={client}&limit=1000
			/instances?namespace=ns1&group=DEFAULT_GROUP&service=service-11&limit=1000
			/links
			/members
			/mistakes?address={host}
			/namespaces?limit=1000
			/overrides?limit=1000
			/quotas?limit=1000
			/service?namespace=ns1&service=service-11
			/services?namespace=ns1&limit=25
			/sign-in
			/standing-drains?limit=1000
			/status
			/subscribers?namespace=ns1&group=DEFAULT_GROUP&service=service-11&limit=1000
			/subscribers?ip={host}&limit=1000
			/subscribers?client={client}&limit=1000
			/subscribers?namespace=ns1&app=service-1&limit=1000
			/switches
			/tokens?limit=1000
			/whoami`),
		plain(everything, `
			/clients?limit=1000
			/configs?search=app-1&limit=8
			/configs?namespace=ns1&groups=true&limit=1
			/roles?limit=1000
			/sd
			/services?q=service-1&limit=8
			/users?limit=1000`),
		sharingCensus(plain(single, `
			/application?namespace=ns1&name=service-1
			/applications?limit=1
			/graph?namespace=ns1&service=service-11
			/problems?limit=25
			/services?namespace=ns1&detail=true&limit=40
			/weak-spots?limit=25`)),
		sharingCensus(plain(everything, `/applications?limit=1000`)),
		[]*operation{{line: "/configs/draft?id={draft}", limit: single, prepare: (*site).draft, after: "configs discard {draft} -n ns1 --yes"}},
	)
}

func reads() []*operation {
	return slices.Concat(
		plain(single, `
			accounts explain user-1
			ai -n ns1
			audit
			clients --ip {host}
			configs changes -A
			configs drafts -A
			configs get app-1.yaml -n ns1
			configs history app-1.yaml -n ns1
			configs hold
			configs listeners app-1.yaml -n ns1
			configs listeners --address {host}
			events -A
			events service-11 -n ns1
			explain service-11 -n ns1
			health
			instances service-11 -n ns1
			instances -A --ip {host}
			members
			namespaces
			overrides -A
			quotas
			quotas budget
			service service-11 -n ns1
			status
			subscribers service-11 -n ns1
			subscribers -A --ip {host}
			subscribers -A --app service-1
			switches
			tokens
			webhooks
			whoami`),
		plain(everything, `
			accounts
			accounts roles
			audit --limit 0
			clients
			configs -A
			configs list -A --content store-7.internal
			configs export configs.zip -n ns1 --yes
			configs trim --dry-run
			debug debug-{turn}.zip
			doctor
			events -A --summary
			export
			instances -A
			instances -A -o json
			quotas configs
			services -A
			subscribers -A
			subscribers -A --state behind
			verify`),
		sharingCensus(plain(single, `apps -A --ip {host}`)),
		sharingCensus(plain(everything, `
			apps -A
			problems -A
			problems -A --weak-spots`)),
		[]*operation{
			{line: "diff -f export.yaml", limit: everything, prepare: (*site).writeExport},
			{line: "configs diff -n ns1 --to-namespace ns2", limit: everything, exit: 7},
		},
	)
}

func backups() []*operation {
	const save = "backup save now.rcbak --yes"
	return []*operation{
		{line: save, limit: everything},
		{line: "backup inspect now.rcbak", limit: everything, before: save},
		{line: "backup verify now.rcbak", limit: everything, before: save},
		{line: "backup restore now.rcbak --undo-file undo-{turn}.rcbak --yes", limit: everything, before: save + "; namespaces set copies --name name-{turn}"},
	}
}

func configWrites() []*operation {
	const (
		set     = "configs set app-1.yaml -n ns1 -f one.yaml"
		setNew  = "configs set new-{turn}.yaml -n ns1 -f one.yaml"
		applied = "configs apply folder -n ns2 --yes"
	)
	one, folder := (*site).writeConfig, (*site).writeFolder
	return []*operation{
		{line: "configs import all.sql --yes", note: "again", limit: everything},
		{line: "configs import changed.sql --overwrite --yes", note: "one namespace", limit: everything, prepare: (*site).writeChangedDump},
		{line: applied + " --wait", limit: everything, prepare: folder},
		{line: applied, note: "again", limit: everything, prepare: folder, before: applied + " --wait"},
		{line: applied + " --dry-run --diff", limit: everything, prepare: folder},
		{line: "configs diff -f folder -n ns2", limit: everything, exit: 7, prepare: folder},
		{line: "configs clone -n ns2 --to-namespace clone-{turn} --yes", limit: everything, before: "namespaces set clone-{turn}"},
		{line: set + " --wait", limit: single, prepare: one},
		{line: "configs rollback app-1.yaml -n ns1", limit: single, prepare: one, before: set},
		{line: "configs promote app-1.yaml -n ns1 --yes", limit: single, prepare: one, before: set + " --gray-ips {host} --wait"},
		{line: "configs delete new-{turn}.yaml -n ns1 --yes", limit: single, prepare: one, before: setNew},
		{line: "configs approve {draft} -n ns1 --yes", limit: single, prepare: (*site).draft},
		{line: "configs discard {draft} -n ns1 --yes", limit: single, prepare: (*site).draft},
	}
}

// pair makes two operations that undo each other.
func pair(limit float64, do, undo string) []*operation {
	return []*operation{{line: do, limit: limit, after: undo}, {line: undo, limit: limit, before: do}}
}

func registryWrites() []*operation {
	return slices.Concat(
		[]*operation{{
			line: "apply -f instances.yaml --yes", note: "new instances", limit: everything,
			prepare: (*site).writeInstances,
		}},
		pair(single, "register store-1 127.2.1.1:5432 -n legacy --persistent", "deregister store-1 127.2.1.1:5432 -n legacy"),
		pair(single, "set service-1 {host}:8000 -n ns1 --weight 2", "set service-1 {host}:8000 -n ns1 --clear"),
		pair(single, "services set new-{turn} -n ns1 --threshold 0.5", "services delete new-{turn} -n ns1"),
		pair(single, "namespaces set new-{turn}", "namespaces delete new-{turn}"),
		pair(single, "quotas set ns1 --instances 100000", "quotas delete ns1"),
		pair(single, "switches set defaultCacheMillis 4000 --yes", "switches set defaultCacheMillis 3000 --yes")[:1],
	)
}

func accountWrites() []*operation {
	return slices.Concat(
		pair(single, "accounts create new-{turn}", "accounts delete new-{turn} --yes"),
		pair(single, "accounts bind user-1 team-2", "accounts unbind user-1 team-2 --yes"),
		pair(single, "accounts grant team-1 ns2:*:* r", "accounts revoke team-1 ns2:*:* r --yes"),
		pair(single, "tokens create new-{turn} ns1 r", "tokens revoke new-{turn} --yes"),
		pair(single, "login bench", "logout bench"),
		plain(single, `
			accounts password user-1 --yes
			accounts rotate-key --now --yes`),
		[]*operation{{line: "import accounts.sql --accounts --yes", limit: everything, prepare: (*site).writeNewAccounts}},
	)
}

// drains end with the one that has late pollers, since every later wait would wait for them too.
func drains() []*operation {
	crowded := pair(everything, "drain --ip {crowded} -A --wait", "undrain --ip {crowded} -A --wait")
	crowded[0].rival = pair(everything, "drain --inside {crowded}/32 -A --wait", "undrain --inside {crowded}/32 -A --wait")[0]
	return slices.Concat(
		pair(single, "drain service-1 {host}:8000 -n ns1 --wait", "undrain service-1 {host}:8000 -n ns1 --wait"),
		pair(single, "drain --ip {host} -A --wait", "undrain --ip {host} -A --wait"),
		crowded,
		plain(everything, "drain -m zone=z1 -A --dry-run"),
		pair(everything, "drain -m zone=z1 -A --wait", "undrain -m zone=z1 -A --wait")[:1],
		[]*operation{{
			line: "drain -m zone=z1 -A --wait-timeout 10s", note: "ten late pollers", limit: everything, exit: 7,
			prepare: (*site).pollOnce, after: "undrain -m zone=z1 -A --wait --ignore agent=Nacos-Java-Client:v1*",
		}},
	)
}
