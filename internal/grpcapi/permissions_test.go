package grpcapi_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
)

// attempts are the bodies with which a type of call is aimed, with each boolean on and off.
func attempts(kind string, aim twogroups.Aim, port int) (bodies []object) {
	group, name, service := aim.Group, aim.DataID, aim.Service
	instance := object{"ip": "127.0.0.1", "port": port, "clusterName": "other"}
	stock := func(on bool, more object) object {
		more["groupName"], more["serviceName"], more["group"], more["dataId"] = group, service, group, name
		more["subscribe"], more["healthyOnly"], more["listen"], more["initializing"] = on, on, on, on
		return more
	}
	if strings.Contains(kind, "Mcp") || strings.Contains(kind, "Agent") {
		return aiAttempts(aim, port+len(kind))
	}
	variants := map[string][]object{
		"ServerCheckRequest": {{}}, "HealthCheckRequest": {{}}, "ServiceQueryRequest": {{}}, "SubscribeServiceRequest": {{}},
		"ServiceListRequest":   {{"pageNo": 1, "pageSize": 100}},
		"InstanceRequest":      {{"type": "registerInstance", "instance": instance}, {"type": "deregisterInstance", "instance": object{"ip": "127.0.0.1", "port": port}}},
		"BatchInstanceRequest": {{"type": "batchRegisterInstance", "instances": []object{instance}}},
		"PersistentInstanceRequest": {{"type": "registerInstance", "instance": instance},
			{"type": "deregisterInstance", "instance": object{"ip": "127.0.0.1", "port": port}}},
		"NamingFuzzyWatchRequest":  {{"watchType": "WATCH", "groupKeyPattern": "public>>*>>*"}, {"watchType": "WATCH", "groupKeyPattern": "public>>" + group + ">>*"}},
		"ConfigFuzzyWatchRequest":  {{"watchType": "WATCH", "groupKeyPattern": "public>>*>>*"}, {"watchType": "WATCH", "groupKeyPattern": "public>>" + group + ">>*"}},
		"ConfigQueryRequest":       {{}, {"tag": "beta"}},
		"ConfigPublishRequest":     {{"content": "changed"}, {"content": "changed", "additionMap": object{"betaIps": "127.0.0.1"}}},
		"ConfigRemoveRequest":      {{}, {"tag": "beta"}},
		"ConfigBatchListenRequest": {{"configListenContexts": []object{{"group": group, "dataId": name, "md5": "stale"}}}},
	}
	for _, more := range variants[kind] {
		bodies = append(bodies, stock(true, maps.Clone(more)), stock(false, more))
	}
	return bodies
}

func aiAttempts(aim twogroups.Aim, port int) (bodies []object) {
	for _, fields := range aim.AIFields() {
		endpoint := object{"address": "127.0.0.1", "port": port, "version": "1"}
		body := object{"type": "registerEndpoint", "address": "127.0.0.1", "port": port, "endpoints": []object{endpoint}}
		for name, value := range fields {
			if body[name] = value; strings.HasPrefix(value, "{") {
				body[name] = json.RawMessage(value)
			}
		}
		bodies = append(bodies, body)
	}
	return bodies
}

// firstLists are the pushes with which fuzzy watches tell what exists.
var firstLists = map[string]string{"NamingFuzzyWatchRequest": "NamingFuzzyWatchSyncRequest", "ConfigFuzzyWatchRequest": "ConfigFuzzyWatchSyncRequest"}

// try makes all attempts of a type as a user, and returns the first that showed a secret or changed what is protected.
func try(t *testing.T, w *twogroups.World, user, kind string) (shown, changed string) {
	c, before := w.Dial(user), w.Protected(user)
	watching := map[any]bool{}
	for _, aim := range w.Aims() {
		bodies := attempts(kind, aim, w.Port)
		if len(bodies) == 0 {
			t.Fatalf("%s has no attempts", kind)
		}
		for _, body := range slices.Backward(bodies) { // a watch is left with initializing on
			_, got := c.Call(kind, body)
			if twogroups.Shows(fmt.Sprint(got)) || strings.Contains(fmt.Sprint(got["changedConfigs"]), twogroups.Theirs) {
				shown = cmp.Or(shown, fmt.Sprint(body, " got ", got))
			}
			if strings.Contains(fmt.Sprint(got), twogroups.Drafted) {
				t.Errorf("%s shows the %s a draft: %v", kind, user, got)
			}
			if !w.Protected(user).Same(before) {
				return shown, fmt.Sprint(body)
			}
			if firstLists[kind] != "" && got["success"] == true {
				watching[body["groupKeyPattern"]] = true
			}
		}
	}
	if user == twogroups.Auditor || user == twogroups.Approver { // may be shown everything
		return "", ""
	}
	return cmp.Or(shown, listed(c, firstLists[kind], watching)), ""
}

// listed awaits the first lists of some patterns, and returns a push with a secret.
func listed(c *grpcclient.Client, kind string, patterns map[any]bool) string {
	for len(patterns) > 0 {
		push := c.Push(kind)
		if twogroups.Shows(fmt.Sprint(push)) {
			return fmt.Sprint(push)
		}
		if push["syncType"] == message.SyncFinish {
			delete(patterns, push["groupKeyPattern"])
		}
	}
	return ""
}

func TestEveryCall_KeepsGroupsApart(t *testing.T) {
	w := twogroups.Start(t)
	for _, kind := range grpcapi.CallTypes() {
		for _, user := range []string{twogroups.Reader, twogroups.Auditor, twogroups.Writer, twogroups.Approver} {
			shown, changed := try(t, w, user, kind)
			if shown != "" {
				t.Errorf("%s shows the %s a secret: %s", kind, user, shown)
			}
			if changed != "" {
				t.Errorf("%s lets the %s change the state: %s", kind, user, changed)
			}
		}
	}
	for _, kind := range grpcapi.CallTypes() {
		if shown, changed := try(t, w, twogroups.Owner, kind); shown+changed == "" && !strings.HasSuffix(kind, "CheckRequest") {
			t.Errorf("%s shows and changes nothing even for an entitled user", kind)
		} else if changed != "" {
			w.RenewServices()
			w.RenewConfigs()
		}
	}
}
