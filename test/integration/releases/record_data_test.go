package releases

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// namespaces each get all of storedData. The first ends up in the snapshot, and the second in the log behind it.
var namespaces = []string{"snapshot", "log"}

// datum is a write, and a read that must show some text once all is written. Either can be empty. NS stands for a namespace.
type datum struct {
	level uint32 // the first whose releases can do it
	// write is a command line, or a method and a route of Nacos with its form, or "gRPC SERVICE IP" for a registration.
	write string
	stdin string
	// read is asked by admin, unless it begins with another caller and a space.
	read string
	// shows is a part of the body, or else the status.
	shows string
}

// nativeLevel is that of the first release with the native API, its command line and backups.
const nativeLevel = 4

const (
	inDB     = "namespaceId=NS&serviceName=db"
	inWeb    = "namespaceId=NS&serviceName=web&groupName=shop"
	inRPC    = "namespaceId=NS&serviceName=rpc"
	inDown   = "namespaceId=NS&serviceName=down&ip=127.0.0.5&port=1"
	nativeDB = "?namespace=NS&service=db"
	// lasting lets an ephemeral instance go without heartbeats for a day.
	lasting = `"preserved.heart.beat.timeout":"86400000","preserved.ip.delete.timeout":"86400000"`
)

// storedData has each kind of data. After a release that stores a new kind, add a row with its feature level.
var storedData = slices.Concat(registryData, accountData, operatorData, configData, oldRules)

var registryData = []datum{
	{level: 1, write: "POST /console/namespaces customNamespaceId=NS&namespaceName=生产 NS&namespaceDesc=Übung",
		read: "/nacos/v1/console/namespaces", shows: "生产 NS"},
	{level: 1, write: "POST /ns/service " + inDB + `&protectThreshold=0.3&metadata={"team":"商店"}`,
		read: "/nacos/v1/ns/service?" + inDB, shows: "商店"},
	{level: 1, write: "PUT /ns/cluster " + inDB + `&clusterName=east&checkPort=81&useInstancePort4Check=false&healthChecker={"type":"NONE"}&metadata={"rack":"7"}`,
		read: "/nacos/v1/ns/service?" + inDB, shows: "rack"},
	{level: 1, write: "POST /ns/instance " + inDB + `&clusterName=east&ip=127.0.0.1&port=1&ephemeral=false&weight=2&metadata={"version":"1.10"}`,
		read: "/nacos/v1/ns/instance/list?" + inDB, shows: "1.10"},
	{level: 1, write: "POST /ns/instance " + inDB + "&clusterName=east&ip=127.0.0.1&port=2&ephemeral=false"},
	{level: 1, write: "POST /ns/instance " + inDB + `&clusterName=east&ip=127.0.0.1&port=3&ephemeral=false&metadata={"zone":"a"}`},
	{level: 1, write: "POST /ns/instance " + inDB + "&clusterName=east&ip=127.0.0.1&port=4&ephemeral=false"},
	{level: 1, write: "DELETE /ns/instance " + inDB + "&clusterName=east&ip=127.0.0.1&port=4&ephemeral=false"},
	{level: 1, write: "POST /ns/instance " + inWeb + `&ip=127.0.0.2&port=1&metadata={"city":"杭州",` + lasting + "}",
		read: "/nacos/v1/ns/instance/list?" + inWeb, shows: "杭州"},
	// Nobody listens there, so its probes confirm this health.
	{level: 1, write: "POST /ns/instance namespaceId=NS&serviceName=probed&ip=127.0.0.4&port=1&ephemeral=false&healthy=false",
		read: "/nacos/v1/ns/instance?namespaceId=NS&serviceName=probed&ip=127.0.0.4&port=1&ephemeral=false", shows: `"healthy":false`},
	{level: nativeLevel, write: "gRPC rpc 127.0.0.3", read: "/nacos/v1/ns/instance/list?" + inRPC, shows: "127.0.0.3"},
	{level: nativeLevel, read: "/api/v1/service" + nativeDB, shows: "east"},
	{level: nativeLevel, read: "/api/v1/instances?namespace=NS&group=shop&service=web", shows: "杭州"},
	{level: 1, write: "PUT /ns/operator/switches entry=defaultCacheMillis&value=4321", read: "/nacos/v1/ns/instance/list?" + inDB, shows: `"cacheMillis":4321`},
}

var accountData = []datum{
	{level: 1, write: "POST /auth/users username=user-NS&password=" + userPassword,
		read: "/nacos/v1/auth/users?pageNo=1&pageSize=10", shows: "user-NS"},
	{level: 1, write: "POST /auth/roles username=user-NS&role=role-NS",
		read: "/nacos/v1/auth/roles?pageNo=1&pageSize=10", shows: "role-NS"},
	{level: 1, write: "POST /auth/permissions role=role-NS&resource=NS:*:*&action=rw",
		read: "/nacos/v1/auth/permissions?pageNo=1&pageSize=10", shows: "NS:*:*"},
	{level: 1, read: "user-NS /nacos/v1/ns/service/list?namespaceId=NS&pageNo=1&pageSize=10", shows: "db"},
	{level: 1, read: "user-NS /nacos/v1/ns/service/list?namespaceId=public&pageNo=1&pageSize=10", shows: "403"},
	{level: command.LevelTokens, write: "tokens create token-NS NS r -o json", read: "/api/v1/tokens", shows: "token-NS"},
	{level: command.LevelTokens, read: "token-NS /nacos/v1/ns/service/list?namespaceId=NS&pageNo=1&pageSize=10", shows: "db"},
	{level: command.LevelTokens, read: "token-NS /nacos/v1/ns/service/list?namespaceId=public&pageNo=1&pageSize=10", shows: "403"},
	{level: command.LevelKeyRotation, write: "accounts rotate-key --yes", read: "/api/v1/signing-key", shows: "fingerprint"},
}

var operatorData = []datum{
	{level: nativeLevel, write: "set db 127.0.0.1:1 -n NS --weight 5 --reason 灰度", read: "/api/v1/instances" + nativeDB, shows: `"weight":5`},
	{level: nativeLevel, write: "drain db 127.0.0.1:2 -n NS --for 24h --reason repair --yes", read: "/api/v1/overrides?namespace=NS", shows: "repair"},
	{level: nativeLevel, read: "/api/v1/events" + nativeDB + "&ip=127.0.0.1&port=2", shows: "repair"},
	{level: command.LevelQuotas, write: "quotas set NS --instances 5000", read: "/api/v1/quotas", shows: "5000"},
	{level: command.LevelStandingDrains, write: "drain -n NS -m zone=a --reason power --yes", read: "/api/v1/standing-drains?namespace=NS", shows: "power"},
	{level: command.LevelMinimums, write: "services set db -n NS --min-instances 2", read: "/api/v1/service" + nativeDB, shows: "minInstances"},
	{level: command.LevelFallbacks, write: "namespaces set NS --fallback public --yes", read: "/api/v1/namespaces", shows: "fallbacks"},
}

const configA = "?namespace=NS&group=DEFAULT_GROUP&dataId=a.txt"

var configData = []datum{
	{level: command.LevelConfigs, write: "configs set a.txt -n NS -f -", stdin: "first", read: "/api/v1/config/history" + configA, shows: "md5"},
	{level: command.LevelConfigs, write: "configs set a.txt -n NS -f -", stdin: "第二\r\n", read: "/api/v1/config" + configA, shows: `第二\r\n`},
	{level: command.LevelConfigs, write: "configs set a.txt -n NS -f - --gray-ips 127.0.0.7", stdin: "canary",
		read: "/api/v1/config" + configA + "&gray=beta", shows: "canary"},
	{level: command.LevelConfigs, write: "POST /cs/configs tenant=NS&group=DEFAULT_GROUP&dataId=gone.txt&content=deleted"},
	{level: command.LevelConfigs, write: "DELETE /cs/configs tenant=NS&group=DEFAULT_GROUP&dataId=gone.txt",
		read: "/api/v1/config/history?namespace=NS&group=DEFAULT_GROUP&dataId=gone.txt", shows: "delete"},
	{level: command.LevelDrafts, write: "configs set b.txt -n NS -f - --draft --reason review", stdin: "proposed",
		read: "/api/v1/configs/drafts?namespace=NS", shows: "b.txt"},
}

// The command line skips a publish that changes nothing, but Nacos' route stores it.
var repeat = datum{level: command.LevelConfigs, write: "POST /cs/configs tenant=NS&group=again&dataId=c.txt&content=same&type=text"}

// oldRules are writes whose result depends on the feature level at which Apply meets them. Some show only in the digest.
var oldRules = slices.Concat([]datum{
	// Below LevelClaims, the revision stays if an update changes nothing.
	{level: 1, write: "PUT /ns/service " + inWeb + "&protectThreshold=0"},
	{level: nativeLevel, read: "/api/v1/service?namespace=NS&group=shop&service=web", shows: "revision"},
	// Below LevelClaims this changes the client's own values. Below LevelHistory, its weight counts as edited too.
	{level: nativeLevel, write: "PATCH /ns/instance " + inRPC + `&ip=127.0.0.3&port=8080&weight=1&metadata={"edited":"yes"}`,
		read: "/api/v1/instances?namespace=NS&service=rpc", shows: "edited"},
	// Below LevelLastingEdits, the instance does not remember that this health was asked for.
	{level: 1, write: "POST /ns/instance " + inDB + "&clusterName=east&ip=127.0.0.1&port=5&ephemeral=false&healthy=false"},
	// The outage is recorded from LevelOutages on, and kept after its end from LevelMinimums on.
	{level: 1, write: "PUT /ns/instance " + inWeb + `&ip=127.0.0.2&port=1&enabled=false&metadata={"city":"杭州",` + lasting + "}"},
	{level: 1, write: "PUT /ns/instance " + inWeb + `&ip=127.0.0.2&port=1&enabled=true&metadata={"city":"杭州",` + lasting + "}"},
	// This outage lasts.
	{level: 1, write: "POST /ns/instance " + inDown + "&metadata={" + lasting + "}"},
	{level: 1, write: "PUT /ns/instance " + inDown + "&enabled=false&metadata={" + lasting + "}"},
	// Below LevelSessions, a namespace without a record is remembered after its last service.
	{level: 1, write: "POST /ns/service namespaceId=tried-NS&serviceName=once"},
	{level: 1, write: "DELETE /ns/service namespaceId=tried-NS&serviceName=once"},
	// Below LevelNamespaceAccess, the permission outlasts its namespace.
	{level: 1, write: "POST /console/namespaces customNamespaceId=gone-NS&namespaceName=gone"},
	{level: 1, write: "POST /auth/permissions role=role-NS&resource=gone-NS:*:*&action=r"},
	{level: 1, write: "DELETE /console/namespaces namespaceId=gone-NS"},
	// Below LevelRepeats, the repeats make the draft stale. Below LevelHistory, the history keeps all twelve.
	repeat,
	{level: command.LevelDrafts, write: "configs set c.txt -n NS -g again -f - --draft", stdin: "next"},
	{level: command.LevelConfigs, read: "/api/v1/config/history?namespace=log&group=again&dataId=c.txt", shows: "replaces"},
}, slices.Repeat([]datum{repeat}, 12))
