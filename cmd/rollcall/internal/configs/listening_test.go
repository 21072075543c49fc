package configs

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func searching(s shell) {
	s.set("shop-order.yaml --tags pay,core", "readTimeout: 5")
	s.set("order.yaml", "a: 1")
	for args, want := range map[string]int{
		"--search *ORDER*": 2, "--search order*": 1, "--search *.json": 0, "--search Core": 1, "--search cor*": 1, "--search y,c": 0,
		"--content readtimeout": 1, "--content *READ*5": 1,
	} {
		if out := s.Must("configs -o json " + args); strings.Count(out, `"dataId"`) != want {
			s.T.Errorf("%s: want %d in\n%s", args, want, out)
		}
	}
}

func findingListeners(s shell) {
	s.set("a", "one")
	s.set("SHOP/b", "two")
	ctx, stop := context.WithCancel(s.T.Context())
	var polling sync.WaitGroup
	defer polling.Wait()
	defer stop()
	polling.Go(func() {
		body := "Listening-Configs=" + url.QueryEscape("a\x02"+group+"\x02"+config.MD5("one")+"\x02"+s.namespace+"\x01")
		req, _ := http.NewRequestWithContext(ctx, "POST", s.nodes[1].HTTP+"/nacos/v1/cs/configs/listener", strings.NewReader(body))
		req.Header = http.Header{"Long-Pulling-Timeout": {"30000"}, "Content-Type": {"application/x-www-form-urlencoded"}, "Client-AppName": {"cart"}}
		if resp, err := memnet.Client().Do(req); err == nil {
			resp.Body.Close()
		}
	})
	c := grpcclient.Open(s.T, s.nodes[2].Node.GRPC().Addr().String(), nil)
	defer c.Close()
	c.SetUp(grpcclient.ConfigSetup(grpcclient.Object{"AppName": "billing"}))
	c.Call("ConfigBatchListenRequest", `{"listen":true,"configListenContexts":[{"group":"SHOP","dataId":"b","md5":"old","tenant":"`+s.namespace+`"}]}`)

	s.Until("configs listeners a", clitest.Prints("cart"))
	s.prints("configs listeners SHOP/b", 0, "APP", "billing", "Nacos-Java-Client")
	got := strings.Join(strings.Fields(s.Must("configs listeners --address ::ffff:127.0.0.1 -n "+s.namespace)), " ")
	if want := "NAMESPACE NAME APP NODE CURRENT " + s.namespace + " a cart n2 yes " + s.namespace + " SHOP/b billing n3 no"; got != want {
		s.T.Errorf("got %q, want %q", got, want)
	}
	s.prints("configs listeners --address 127.0.0.9", 0, "No client at 127.0.0.9")
	s.prints("configs listeners --address 127.0.0.1:80", cli.ExitUsage, "without a port")
	s.prints("configs listeners", cli.ExitUsage, "NAME or --address")
	s.prints("configs listeners a --address 127.0.0.1", cli.ExitUsage, "NAME or --address")
}
