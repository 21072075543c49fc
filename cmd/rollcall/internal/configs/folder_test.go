package configs

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// link makes links below $DIR: names, each followed by its target.
func (s shell) link(links ...string) {
	for i := 0; i < len(links); i += 2 {
		if err := os.Symlink(links[i+1], filepath.Join(s.Dir, links[i])); err != nil {
			s.T.Fatal(err)
		}
	}
}

func followingLinks(s shell) {
	const token = "checkout-token"
	for dir, links := range map[string][]string{
		"file":     {"file/G/notes.txt", "../.git/config"},
		"group":    {"group/H", ".git"},
		"chain":    {"chain/..data", ".git", "chain/notes.txt", "..data/config"},
		"listed":   {"listed/G/.env", "../.env"},
		"metadata": {"metadata/.metadata.yml", ".git/config"},
	} {
		s.write(dir+"/.git/config", token, dir+"/.env", token, dir+"/G/a", "x", "listed/.metadata.yml", "metadata: [{group: G, dataId: .env}]")
		s.link(links...)
		for _, command := range []string{"apply --yes --diff", "diff -f"} {
			r := s.prints("configs "+command+" $DIR/"+dir, cli.ExitUsage, "is a link into the hidden path", "--allow hidden-link")
			if strings.Contains(r.Stdout+r.Stderr, token) {
				s.T.Errorf("%s printed the token of %s", command, dir)
			}
		}
	}
	s.serves("G", "a", "")
	s.Must("configs apply $DIR/file --yes --allow hidden-link")
	s.serves("G", "notes.txt", token)

	s.write("asking/.git/config", token, "asking/.env", token, "asking/G/a", "x",
		"asking/.metadata.yml", "metadata: [{group: .git, dataId: config}, {group: DEFAULT_GROUP, dataId: .env}]")
	s.prints("configs apply $DIR/asking --yes", 0, `".git/config" is left out`, `"DEFAULT_GROUP/.env" is left out`)
	s.serves(".git", "config", "")
	s.serves(group, ".env", "")

	const stamp = "..2026_01_02_03_04_05.123456789"
	s.write(".mounted/"+stamp+"/shop.yaml", "a: 1", ".mounted/"+stamp+"/V/b", "b")
	s.link(".mounted/..data", stamp, ".mounted/shop.yaml", "..data/shop.yaml", ".mounted/V", "..data/V")
	s.Must("configs apply $DIR/.mounted --yes")
	s.serves(group, "shop.yaml", "a: 1")
	s.serves("V", "b", "b")
}

func applyingAnExport(s shell) {
	s.write("unpacked/G/.env", "A=1", "unpacked/G/readme.txt", "read me", "unpacked/G/routes", "[", "unpacked/G/.blank", "", "unpacked/G/README.md", "ours",
		"unpacked/G/gbk.json", "{}", "unpacked/.metadata.yml", `metadata:
- {group: G, dataId: .env, type: properties}
- {group: G, dataId: readme.txt}
- {group: G, dataId: routes, type: json, desc: gateway, appName: shop, configTags: 'pay,core'}
- {group: G, dataId: .blank}
- {group: G, dataId: lost}
- {group: G, dataId: gbk.json, desc: `+"\xd6\xd0}")
	s.set("G/README.md", "stored")
	s.set("G/.blank", "stored")
	s.prints("configs apply $DIR/unpacked --yes", cli.ExitUsage, "not valid JSON")
	s.write("unpacked/G/routes", "[]")
	s.prints("configs apply $DIR/unpacked --prune --yes", 0, `"G/.blank" is left out`, `"G/lost" is left out`, "not UTF-8 at line 7")
	s.prints("configs get G/routes -o json", 0, `"type": "json"`, `"description": "gateway"`, `"appName": "shop"`, `"tags": "pay,core"`)
	s.write("unpacked/.metadata.yml", "metadata:\n\t- x")
	s.prints("configs apply $DIR/unpacked --prune --yes", 0, "is not used", "at line 2", "No changes")
	s.prints("configs apply $DIR/unpacked --strict --yes", cli.ExitUsage, ".metadata.yml", "at line 2")
	s.write("unpacked/.metadata.yml", "metadata: [{dataId: routes}]")
	s.prints("configs apply $DIR/unpacked --strict --yes", cli.ExitUsage, "needs dataId and group")

	s.write("format1/O/a.yml", "a: 1", "format1/O/.env", "A=1", "format1/O/readme.txt", "x", "format1/O/.DS_Store", "x", "format1/O/.gitkeep", "", "format1/README.md", "x",
		"format1/.meta.yml", "O.a~yml.app=shop\r\n")
	s.prints("configs apply $DIR/format1 --strict --yes", 0, `are left out: "O/.env", "O/readme.txt".`)
	s.prints("configs get O/a.yml -o json", 0, `"type": "yaml"`, `"appName": "shop"`)
	for dataID, want := range map[string]string{".env": "A=1", "readme.txt": "read me", "README.md": "stored", ".blank": "stored", "gbk.json": "{}"} {
		s.serves("G", dataID, want)
	}
}
