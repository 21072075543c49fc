//lint:file-ignore SA1019 users have X25519 keys, which age has deprecated

package configs

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"reflect"
	"strings"

	"filippo.io/age"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// pack makes a zip of names, each followed by its content.
func pack(files ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, _ := z.Create(files[i])
		io.WriteString(w, files[i+1])
	}
	z.Close()
	return b.String()
}

func importingOddZips(s shell) {
	s.write("odd.zip", pack("G/a.yml", "a: 1", "G/empty.yml", "", "G/订单.yml", "a: 1", "G/b (1).yml", "a: 1", "G/gbk.txt", "\xd6\xd0", "G/cipher-a", "clear"))
	s.prints("configs import $DIR/odd.zip --yes", cli.ExitDiffers, "1 created, 0 updated, 0 unchanged, 5 skipped",
		"G/empty.yml: it is empty", "G/订单.yml: its dataId must be", "G/b (1).yml: its dataId", "G/gbk.txt: the text is not UTF-8", "G/cipher-a: ")
	s.serves("G", "a.yml", "a: 1")
	s.serves("G", "cipher-a", "")
	s.prints("configs import $DIR/odd.zip G/a.yml", 0, "1 unchanged, 0 skipped")
	s.prints("configs import $DIR/odd.zip a.yml", cli.ExitNotFound, "has no DEFAULT_GROUP/a.yml; it has G/a.yml")
	s.Fails("configs import $DIR/odd.zip --from-namespace dev", cli.ExitUsage, "a zip has no namespaces")

	s.write("untyped.zip", pack("G/b.yml", "b: 1", "G/unlisted", "x", ".metadata.yml", "metadata:\n- appName: ''\n  configTags: pay,core\n  dataId: b.yml\n  group: G\n"))
	r := s.prints("configs import $DIR/untyped.zip --yes", cli.ExitDiffers, "G/unlisted: .metadata.yml does not list it")
	if strings.Contains(r.Stderr, "--overwrite") {
		s.T.Errorf("advice that cannot help: %s", r.Stderr)
	}
	s.write("many.zip", pack("G/many", "x", "G/c", "x", ".metadata.yml", "metadata:\n- {group: G, dataId: many, configTags: '1,2,3,4,5,6,7'}\n- {dataId: c}"))
	s.prints("configs import $DIR/many.zip --yes", cli.ExitDiffers, "1 created", `G/many: `, `"6", "7"`, "line 3: the item needs dataId and group")
	s.serves("G", "many", "x")
	s.Stdin = s.Must("configs export -")
	s.Must("configs import - -n tagged --yes")
	s.prints("configs get G/b.yml -n tagged -o json", 0, `"type": "yaml"`, `"tags": "pay,core"`)
}

func importingDumps(s shell) {
	const into = "INSERT INTO config_info (id, data_id, group_id, content, tenant_id, type) VALUES "
	s.write("seed.sql", into+`(1, 'shop.yml', 'DEFAULT_GROUP', 'port: 8080\nname: shop', '', 'yaml');`, "shop.yml", "a: 1")
	s.prints("configs import $DIR/seed.sql --yes", cli.ExitNotFound, "has configurations in: public (1)",
		"which ROLLCALL_NAMESPACE names", "-n "+s.namespace+" --from-namespace public")
	s.prints("configs import $DIR/seed.sql --yes --from-namespace public", 0, "1 created")
	s.serves(group, "shop.yml", "port: 8080\nname: shop")
	s.write("named.sql", into+"(1, 'a', 'G', 'x', 'a2', NULL), (2, 'a', 'G', 'x', 'b2', NULL);\n"+
		"INSERT INTO tenant_info (kp, tenant_id, tenant_name) VALUES ('1', 'a2', 'prod'), ('1', 'b2', 'prod');")
	s.Fails("configs import $DIR/named.sql --from-namespace prod", cli.ExitNotFound, "prod is only the name of a namespace: use its id, a2 or b2.")
	s.write("public.sql", into+"(1, 'a', 'G', 'x', 'a2', NULL), (2, 'a', 'G', 'x', 'b2', NULL);\n"+
		"INSERT INTO tenant_info (kp, tenant_id, tenant_name) VALUES ('1', 'a2', 'Public');")
	s.Fails("configs import $DIR/public.sql --from-namespace public", cli.ExitNotFound, "--from-namespace a2")
	s.Fails("configs import $DIR/shop.yml", cli.ExitUsage, "is not a zip, a rollcall backup or a SQL dump")

	s.Stdin = strings.ReplaceAll(into+"(1, 'good', 'G', 'x', 'OURS', NULL),\n(2, 'sum', 'G', concat('a'), 'OURS', NULL), (3, 'gbk', 'G', '\xd6\xd0', 'OURS', NULL),"+
		"(4, 'bad.json', 'G', '{', 'OURS', NULL), (5, 'other', 'G', now(), 'elsewhere', NULL);", "OURS", s.namespace)
	sql := s.Stdin
	s.prints("configs import - --yes", cli.ExitDiffers, "1 created, 0 updated, 0 unchanged, 3 skipped", "Only "+s.namespace+" is taken",
		"G/sum: line 2: config_info.content is an expression", "G/gbk: the text is not UTF-8", "G/bad.json: not valid JSON")
	s.serves("G", "good", "x")
	s.Stdin = strings.Replace(strings.TrimSuffix(sql, ");"), "'x'", "'y'", 1)
	s.Fails("configs import - --yes --overwrite", cli.ExitUsage, "cut off")
	s.serves("G", "good", "x")

	s.Stdin = into + "(1, 'a', 'G', 'x', 'Twin', NULL), (2, 'a', 'G', 'x', 'twin', NULL)"
	s.prints("configs import - -A --dry-run", 0, "Twin and twin are both new and differ only in case")

	const dump = "../nacosdump/testdata/mariadb.sql"
	s.prints("configs import "+dump+" -n 开发", cli.ExitUsage, "namespace")
	s.prints("configs import "+dump+" --from-namespace 开发", cli.ExitNotFound, "use its id, dev")
	s.prints("configs import "+dump+" -A --dry-run", 0, `dev (1, named "开发"), public (1)`, "Planned: 5 created")
	s.T.Setenv(cli.EnvNamespace, "")
	s.Fails("configs import "+dump+" --yes", cli.ExitUsage, "ROLLCALL_NAMESPACE is empty")
	os.Unsetenv(cli.EnvNamespace)
	s.prints("configs import "+dump+" --yes", 0, "5 created")
	s.prints("configs import "+dump+" -n dev", 0, "1 unchanged", `dev ("开发")`)
	s.prints("configs get G/cipher-aes-db -n dev -o json", 0, `"content": "c2VhbGVk"`, `"encryptedDataKey": "a2V5"`)
	s.prints("configs get G/shop.yml -o json", 0, `"tags": "pay,core"`, `"schema": "schema"`, `"rule": "zone=a,tier=b"`)
	s.prints("configs export $DIR/dev.zip -n dev", 0, "without their data keys", "G/cipher-aes-db")
	s.prints("configs export $DIR/public.zip", 0, "gray contents", "G/shop.yml")
	importingBackups(s)
}

// importingBackups finds the configurations of the dump.
func importingBackups(s shell) {
	stored := func(args string) (c apiv1.Config) {
		if err := json.Unmarshal([]byte(s.Must("configs get -o json "+args)), &c); err != nil {
			s.T.Fatal(err)
		}
		return c
	}
	values := func(args string) []any {
		c := stored(args)
		all := []any{c.Content, c.EncryptedDataKey, c.Version.ConfigAttributes}
		for _, v := range c.Grays {
			all = append(all, v.MD5, v.Gray)
		}
		return all
	}
	s.set("G/gone", "x")
	s.Must("configs delete G/gone --yes")
	saved, err := s.nodes[0].Call("GET", "/api/v1/backup", "")
	identity, _ := age.GenerateX25519Identity()
	var sealed bytes.Buffer
	w, _ := age.Encrypt(&sealed, identity.Recipient())
	if io.WriteString(w, saved.Body); err != nil || w.Close() != nil {
		s.T.Fatal(err)
	}
	s.write("plain", saved.Body, "sealed", sealed.String(), "key", identity.String(), "cut", saved.Body[:len(saved.Body)-1])

	shop := values("G/shop.yml")
	s.Must("configs delete G/shop.yml --yes")
	s.set("G/shop.yml --description later", "a: broken")
	s.set("G/newer", "stays")
	s.prints("configs import $DIR/plain G/shop.yml -n public --dry-run", cli.ExitDiffers, "is a backup of cluster", "--overwrite")
	s.prints("configs import $DIR/plain G/shop.yml -n public --overwrite --yes", 0, "3 created, 1 updated")
	importingGrayContents(s)
	s.Fails("configs import $DIR/sealed", cli.ExitUsage, "--identity")
	s.Stdin = sealed.String()
	s.prints("configs import - -i $DIR/key --from-namespace dev -n scratch --yes", 0, "1 created")
	got, want := []any{values("G/shop.yml"), values("G/cipher-aes-db -n scratch"), stored("G/newer").Content}, []any{shop, values("G/cipher-aes-db -n dev"), "stays"}
	if !reflect.DeepEqual(got, want) {
		s.T.Errorf("got  %v\nwant %v", got, want)
	}
	s.Fails("configs import $DIR/plain G/gone", cli.ExitNotFound, "has no G/gone")
	s.Fails("configs import $DIR/cut", cli.ExitFailure, "SHA-256")
	s.Fails("configs import ../../../../internal/backup/archive/testdata/format-1.rcbak", cli.ExitNotFound, "holds no configuration")
}

// importingGrayContents leaves G/shop.yml as the backup has it.
func importingGrayContents(s shell) {
	const restore = "configs import $DIR/plain G/shop.yml -n public --yes"
	s.prints(restore, 0, "4 unchanged, 0 skipped")
	s.Must("configs delete G/shop.yml --gray beta --yes")
	s.prints(restore, cli.ExitDiffers, "0 created, 0 updated, 3 unchanged, 1 skipped", "(gray content beta): the configuration exists without it", "--overwrite")
	s.prints(restore+" --overwrite", 0, "1 created", "starts a gray release", "10.0.0.1")

	const beta = "INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('canary.json', 'G', '[1]', '10.0.0.1');"
	for _, formal := range []string{"'{'", "''", "concat('a')"} {
		s.Stdin = beta + "INSERT INTO config_info (data_id, group_id, content) VALUES ('canary.json', 'G', " + formal + ");"
		s.prints("configs import - --yes --overwrite", cli.ExitDiffers, "0 created, 0 updated, 0 unchanged, 2 skipped", "its formal content is skipped")
	}
	s.set("G/canary.json", "[2]")
	s.Stdin = beta
	s.prints("configs import - --yes", cli.ExitDiffers, "0 created", "the configuration exists without it")
}
