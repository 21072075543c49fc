package configsgrpc

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// watchCode starts a fuzzy watch, and is 0 or the error code.
func watchCode(c *grpcclient.Client, pattern string) int {
	return codeOf(c, "ConfigFuzzyWatchRequest", object{"groupKeyPattern": pattern, "watchType": "WATCH", "initializing": true})
}

func TestFuzzyAccess_RefusesAPatternOutsideAllPermissions(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ann := startSecured(t).as("ann")
		for i := range fuzzy.DefaultOptions().MaxPatterns {
			expect(t, "another namespace", watchCode(ann, fmt.Sprintf("prod>>*>>%d*", i)), 403)
		}
		for pattern, want := range map[string]int{
			">>*>>*": 403, "dev>>BANK>>*": 403, "dev>>*BANK>>*": 403, "dev>>SHOP>>secret*": 403,
			"dev>>*>>*": 0, "dev>>SH*>>*.yaml": 0, "dev>>SHOP>>shop.yaml": 0,
		} {
			expect(t, pattern, watchCode(ann, pattern), want)
		}
	})
}

func TestFuzzyAccess_EndsWithTheAccountThoughNothingMatches(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for _, revoke := range []command.Command{command.UserDelete{Name: "ann"}, command.PermissionRemove{Permission: readsShop}} {
			s := startSecured(t)
			ann := s.as("ann")
			expect(t, "watch", watchCode(ann, "dev>>*>>*"), 0)
			s.commit(revoke)
			wait.Until(t, fmt.Sprintf("the end of the connection after %T", revoke), ann.Gone)
		}
	})
}

func TestFuzzyAccess_CountsOnlyReadableKeys(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		admin, ann := s.as("admin"), s.as("ann")
		for i := 0; i < fuzzy.DefaultOptions().MaxMatches; {
			var hidden config.Write
			for ; len(hidden.Ops) < 50; i++ {
				hidden.Ops = append(hidden.Ops, config.Op{Action: config.Put, Key: config.NewKey("dev", "BANK", strconv.Itoa(i)), Value: config.Value{Content: "v"}})
			}
			s.commit(hidden)
		}
		admin.PublishConfig(shop, "v1", nil)
		expect(t, "one who reads all", watchCode(s.as("admin"), "dev>>*>>*"), message.ErrorMatches)
		expect(t, "one who reads one", watchCode(ann, "dev>>*>>*"), 0)
		expect(t, "listed", fmt.Sprint(ann.Push("ConfigFuzzyWatchSyncRequest")["contexts"]), "[map[changedType:ADD_CONFIG groupKey:shop.yaml+SHOP+dev]]")
		expect(t, "the end of the list", ann.Push("ConfigFuzzyWatchSyncRequest")["syncType"], any(message.SyncFinish))

		// A watch that is over the limit reports no deletions, which would give the hidden keys away too.
		admin.PublishConfig(secrets, "v1", nil)
		admin.RemoveConfig(shop)
		change := ann.Push("ConfigFuzzyWatchChangeNotifyRequest")
		expect(t, "pushed", fmt.Sprint(change["changeType"], " ", change["groupKey"]), "DELETE_CONFIG shop.yaml+SHOP+dev")
	})
}
