package configsgrpc

import (
	"crypto/md5"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// appendName adds a name to a list by compare-and-swap, as a Dubbo provider does.
func appendName(c *grpcclient.Client, list name, app string) error {
	var got struct {
		ErrorCode        int
		Content, Message string
	}
	call := func(kind string, body object) error {
		text, _ := json.Marshal(body)
		p, err := c.Try(kind, text)
		if err != nil {
			return err
		}
		got.Content = ""
		return json.Unmarshal(p.Body, &got)
	}
	for range 1000 {
		if err := call(query, list.With(nil)); err != nil {
			return err
		}
		if slices.Contains(strings.Fields(got.Content), app) {
			return nil
		}
		swap := object{"content": app, "casMd5": "0"}
		if got.Content != "" {
			swap = object{"content": got.Content + " " + app, "casMd5": fmt.Sprintf("%x", md5.Sum([]byte(got.Content)))}
		}
		if err := call(publish, list.With(swap)); err != nil || got.ErrorCode == 0 {
			return err
		}
	}
	return fmt.Errorf("%s is not listed: %s", app, got.Message)
}

func TestSwap_ConcurrentCreatorsOnThreeNodesLoseNoName(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := start(t, 3, nil)
		apps := []string{"a", "b", "c", "d", "e", "f"}
		var providers sync.WaitGroup
		for i, app := range apps {
			client := dial(t, c.Members()[i%3], nil)
			providers.Go(func() {
				if err := appendName(client, shop, app); err != nil {
					t.Error(err)
				}
			})
		}
		providers.Wait()
		c.Sync()
		for _, m := range c.Members() {
			names := strings.Fields(dial(t, m, nil).QueryConfig(shop))
			slices.Sort(names)
			expect(t, "names on "+m.ID, fmt.Sprint(names), fmt.Sprint(apps))
		}
	})
}

func TestCutOffFollower_KeepsSnapshotsAndCatchesUp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := start(t, 3, nil)
		follower := c.Followers()[0]
		writer, reader := dial(t, c.Leader(), nil), dial(t, follower, nil)
		created := name{Group: "G", DataID: "created"}
		writer.PublishConfig(shop, "v1", nil)
		c.Sync()

		c.Isolate(follower, cluster.Fault{Drop: true})
		writer.PublishConfig(created, "v1", nil)
		expect(t, "present", reader.QueryConfig(shop), "v1")
		expect(t, "not known here", reader.QueryConfig(created), useSnapshot)
		c.Heal()

		c.Until("the follower has caught up", func() bool { return stored(follower, created) != nil })
		reader = dial(t, follower, nil) // a node that is cut off for long sends its clients away
		expect(t, "changed", len(reader.ListenConfigs(created.Holding("v1"))), 0)
		writer.RemoveConfig(created)
		expect(t, "pushed", reader.ConfigChanged(), created)
		expect(t, "removed", reader.QueryConfig(created), absent)
	})
}

func TestWithoutTheService_ClientsKeepTheirSnapshots(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := dial(t, cluster.Start(t, 1, func(o *server.Options) { o.NoConfigService = true }).Leader(), nil)
		for kind, want := range map[string]int{query: 400, publish: 500, remove: 500} {
			code, got := c.Code(kind, shop.With(object{"content": "v1"}))
			if code != want || !strings.Contains(got["message"].(string), "--config-service=false") {
				t.Errorf("%s: %v", kind, got)
			}
		}
		expect(t, "changed", len(c.ListenConfigs(shop.Holding("v1"))), 0)
		c.OK("ConfigFuzzyWatchRequest", object{"groupKeyPattern": "dev>>*>>*", "watchType": "WATCH"})
	})
}
