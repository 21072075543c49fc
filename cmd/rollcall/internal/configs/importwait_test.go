package configs

import (
	"net/http"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

func TestImport_EndsTheWaitUnlessSomethingIsMissing(t *testing.T) {
	m := cluster.StartCalm(t, 1, func(o *server.Options) { o.AwaitConfigImport = true }).Leader()
	s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
	t.Setenv("ROLLCALL_ADDR", m.HTTP)
	grpcclient.Dial(t, m.Node.GRPC().Addr().String()).ListenConfigs(grpcclient.Config{Group: "G", DataID: "db"}.Holding("last copy"))
	const dump = "INSERT INTO config_info (data_id, group_id, content, tenant_id) VALUES ('a', 'G', '1', ''), ('a', 'G', '1', 'prod');"
	for _, step := range []struct {
		file, flags, says string
		code, absent      int
	}{
		{pack("G/db", "1"), "--dry-run", "Plan", 0, 503},
		{pack("G/a", "1"), "--keep-hold", "because --keep-hold", 0, 503},
		{dump, "-n prod", "only a part", 0, 503},
		{pack("G/bad.json", "{"), "", "could not be taken", cli.ExitDiffers, 503},
		{dump, "", "such as public/G/db", 0, 503},
		{pack("G/db", "1"), "", "serves configurations as usual", 0, 404},
	} {
		s.Stdin = step.file
		r := s.Exec(strings.TrimSpace("configs import - --yes " + step.flags))
		got, err := m.Call(http.MethodGet, "/nacos/v1/cs/configs?group=G&dataId=absent", "")
		if r.Code != step.code || !strings.Contains(r.Stderr, step.says) || err != nil || got.Status != step.absent {
			t.Fatalf("%s: %+v, then %+v, %v", step.says, r, got, err)
		}
	}
}
