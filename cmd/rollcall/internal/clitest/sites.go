package clitest

import (
	"testing"

	"github.com/gin-gonic/gin"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

// Sites starts two clusters of one node, which mirror each other's namespace public by the link "l". The Shell has the contexts east, which
// is current, and west. Call it inside memnet.Test.
func Sites(t *testing.T, commands func() []*cobra.Command, tweaks ...func(*server.Options)) (s *Shell, east, west *cluster.Member) {
	t.Helper()
	gin.SetMode(gin.ReleaseMode)
	start := func(own, other, mirror string) *cluster.Member {
		return cluster.Start(t, 1, func(o *server.Options) {
			o.Version, o.HTTPAddr = "test", own
			o.Links.Links = []link.Link{{
				Name: "l", Servers: []string{"http://" + other}, Mirror: []link.Mirror{{From: "public", To: mirror}}, Lend: []string{"public"}, TTL: link.MinTTL,
			}}
			for _, tweak := range tweaks {
				tweak(o)
			}
		}).Members()[0]
	}
	east, west = start("127.0.0.1:8848", "127.0.0.1:8858", "west"), start("127.0.0.1:8858", "127.0.0.1:8848", "east")
	t.Cleanup(east.Stop) // before west looks for goroutines that are left behind
	s = New(t, commands)
	err := contexts.Update(func(f *contexts.File) error {
		f.Current, f.Contexts = "east", map[string]contexts.Context{"east": {Addrs: []string{east.HTTP}}, "west": {Addrs: []string{west.HTTP}}}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return s, east, west
}
