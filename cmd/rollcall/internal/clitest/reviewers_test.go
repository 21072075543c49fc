package clitest_test

import (
	"archive/zip"
	"io"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/server"
)

func TestReviewers_AreGrantedExportedAndCheckedByDoctor(t *testing.T) {
	withAccounts(t, func(*server.Options) {}, func(t *testing.T, s twoSites) {
		s.Stdin = `apiVersion: rollcall/v1
users: [{name: ann, roles: [dev, old]}]
permissions:
  - {role: dev, resource: "public:*:config/*", action: rd}
  - {role: old, resource: "public:*:naming/*", action: rw}
`
		s.Must("apply -f - --context west")
		s.Must("accounts grant dev public:shop:config/* rda --context west")
		s.says("export --context west", 0, "(?s)action: rd\n.*action: rda\n")
		s.neverSays("doctor --context west", "needs no approval")
		s.says("accounts grant old public:*:* rw --context west", 0, "Warning: ann may draft")
		if r := s.Exec("doctor --context west"); !strings.Contains(r.Stdout, "ann may draft") {
			t.Errorf("doctor does not name the user: %+v", r)
		}
	})
}

func TestDrafts_AreInNoArchive(t *testing.T) {
	withAccounts(t, func(*server.Options) {}, func(t *testing.T, s twoSites) {
		const drafted = "unapproved"
		op := config.Op{Action: config.Put, Key: config.NewKey("", "shop", drafted), Value: config.Value{Content: drafted}, IfRevision: new(uint64)}
		if _, err := s.west.Node.Raft().Propose(t.Context(), draft.Change{Draft: config.Draft{Reason: drafted, Ops: []config.Op{op}}}); err != nil {
			t.Fatal(err)
		}
		s.Must("debug debug.zip --context west")
		archive, err := zip.OpenReader("debug.zip")
		if err != nil {
			t.Fatal(err)
		}
		defer archive.Close()
		for _, file := range archive.File {
			r, _ := file.Open()
			if text, _ := io.ReadAll(r); strings.Contains(string(text), drafted) {
				t.Errorf("%s shows the draft", file.Name)
			}
		}
	})
}
