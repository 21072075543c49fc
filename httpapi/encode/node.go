package encode

import (
	"net"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// AppendMembers appends the array of the members whose client address starts with prefix.
// One without a known client address is left out.
func AppendMembers(b []byte, members []report.Member, prefix string) []byte {
	b = append(b, '[')
	first := true
	for _, m := range members {
		if m.Address == "" || !strings.HasPrefix(m.Address, prefix) {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = AppendMember(b, m)
	}
	return append(b, ']')
}

// AppendMember appends a member of the cluster in the shape of Nacos.
func AppendMember(b []byte, m report.Member) []byte {
	host, portText, err := net.SplitHostPort(m.Address)
	if err != nil {
		host, portText = m.Address, ""
	}
	_, raftPort, _ := net.SplitHostPort(m.PeerAddress)
	b = AppendString(append(b, `{"ip":`...), host)
	b = AppendInt(append(b, `,"port":`...), portNumber(portText))
	b = AppendString(append(b, `,"state":`...), m.State)
	b = AppendString(append(b, `,"extendInfo":{"nodeId":`...), m.ID)
	b = AppendString(append(b, `,"raftPort":`...), raftPort)
	b = strconv.AppendBool(append(b, `,"leader":`...), m.Leader)
	b = strconv.AppendBool(append(b, `,"voter":`...), m.Voter)
	b = AppendString(append(b, `},"address":`...), m.Address)
	return append(b, `,"failAccessCnt":0}`...)
}

// portNumber is a port's number, 0 when the text is none.
func portNumber(text string) int64 {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int64(n)
}

// AppendSwitches appends the whole object of switches of Nacos 1.4.7. The entries that this
// registry has show their values, all others the defaults of Nacos.
func AppendSwitches(b []byte, sw registry.Switches) []byte {
	b = AppendInt(append(b, `{"masters":null,"adWeightMap":{},"defaultPushCacheMillis":`...), int64(sw.DefaultPushCacheMillis))
	b = AppendInt(append(b, `,"clientBeatInterval":`...), int64(sw.ClientBeatInterval))
	b = AppendInt(append(b, `,"defaultCacheMillis":`...), int64(sw.DefaultCacheMillis))
	b = strconv.AppendBool(append(b, `,"distroThreshold":0.7,"healthCheckEnabled":`...), sw.HealthCheckEnabled)
	b = strconv.AppendBool(append(b, `,"autoChangeHealthCheckEnabled":true,"distroEnabled":true,"enableStandalone":true,"pushEnabled":`...), sw.PushEnabled)
	b = AppendInt(append(b, `,"checkTimes":`...), int64(sw.CheckTimes))
	b = append(b, `,"httpHealthParams":{"max":5000,"min":500,"factor":0.85},"tcpHealthParams":{"max":5000,"min":1000,"factor":0.75},`...)
	b = append(b, `"mysqlHealthParams":{"max":3000,"min":2000,"factor":0.65},"incrementalList":[],"serverStatusSynchronizationPeriodMillis":2000,`...)
	b = append(b, `"serviceStatusSynchronizationPeriodMillis":5000,"disableAddIP":false,"sendBeatOnly":false,"lightBeatEnabled":`...)
	b = strconv.AppendBool(b, sw.LightBeatEnabled)
	b = append(b, `,"limitedUrlMap":{},"distroServerExpiredMillis":10000,"pushGoVersion":"0.1.0","pushJavaVersion":"0.1.0",`...)
	b = append(b, `"pushPythonVersion":"0.4.3","pushCVersion":"1.0.12","pushCSharpVersion":"0.9.0","enableAuthentication":false,`...)
	b = strconv.AppendBool(append(b, `"overriddenServerStatus":null,"defaultInstanceEphemeral":`...), sw.DefaultInstanceEphemeral)
	return append(b, `,"healthCheckWhiteList":[],"name":"00-00---000-NACOS_SWITCH_DOMAIN-000---00-00","checksum":null}`...)
}
