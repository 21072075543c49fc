package breadth

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/crypto/bcrypt"
)

const manifestHead = "apiVersion: rollcall/v1\n"

func (s *site) write(name string, content []byte) {
	path := filepath.Join(s.dir, name)
	s.check(os.MkdirAll(filepath.Dir(path), 0o700))
	s.check(os.WriteFile(path, content, 0o600))
}

// lines has one line for each number below n.
func lines(n int, line func(i int) string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(line(i) + "\n")
	}
	return text.String()
}

// unprobed is the section of a manifest with the services for a tenth of the instances.
func (s *site) unprobed(namespace string) string {
	return "services:\n" + lines(s.services()/perService, func(i int) string {
		return fmt.Sprintf("  - {namespace: %s, service: store-%d, clusters: [{name: DEFAULT, checker: {type: NONE}}]}", namespace, i)
	})
}

// writeSettings writes the manifest of the namespaces.
func (s *site) writeSettings() {
	text := manifestHead + "namespaces:\n  - {id: legacy}\n  - {id: fresh}\n  - {id: copies}\n"
	text += lines(namespaces, func(i int) string { return fmt.Sprintf("  - {id: %s}", namespace(i)) })
	text += s.unprobed("legacy")
	s.write("settings.yaml", []byte(text))
}

// writeInstances writes a manifest with as many persistent instances as there are services, and one with none.
func (s *site) writeInstances() {
	fresh := fmt.Sprint("fresh-", s.turn)
	instances := lines(s.services(), func(i int) string {
		return fmt.Sprintf("  - {namespace: %s, service: store-%d, ip: 127.3.0.%d, port: 5432, metadata: {zone: z%d}}", fresh, i/perService, 1+i%perService, i%3)
	})
	s.write("instances.yaml", []byte(manifestHead+s.unprobed(fresh)+"instances:\n"+instances))
}

func (s *site) writeExport() { s.write("export.yaml", s.must("export")) }

func dataID(n int) string { return fmt.Sprintf("app-%d.yaml", n) }

// content is 2 KiB of YAML that differs by configuration and by turn.
func (s *site) content(n int) string {
	return fmt.Sprintf("turn: %d\n", s.turn) + lines(20, func(i int) string {
		return fmt.Sprintf("pool-%d:\n  url: http://store-%d.internal:8080/api\n  size: %d\n  timeout: 30s\n  zones: [z0, z1, z2]", i, n, n+i)
	})
}

func (s *site) writeConfig() { s.write("one.yaml", []byte(s.content(0))) }

// writeFolder writes new contents for the configurations of ns2.
func (s *site) writeFolder() {
	for n := 2; n < s.configs(); n += namespaces {
		s.write(filepath.Join("folder", dataID(n)), []byte(s.content(n)))
	}
}

// writeDump writes the first configurations as a dump of Nacos' database.
func (s *site) writeDump(name string, configs int, namespaceOf func(n int) string) {
	var dump bytes.Buffer
	for n := range configs {
		fmt.Fprintf(&dump, "INSERT INTO config_info (data_id, group_id, tenant_id, content, type) VALUES ('%s', 'DEFAULT_GROUP', '%s', '%s', 'yaml');\n",
			dataID(n), namespaceOf(n), strings.ReplaceAll(s.content(n), "\n", `\n`))
	}
	s.write(name, dump.Bytes())
}

// writeChangedDump has new contents for one namespace.
func (s *site) writeChangedDump() {
	s.writeDump("changed.sql", s.configs()/namespaces, func(int) string { return "copies" })
}

func (s *site) writeNewAccounts() { s.writeAccounts(fmt.Sprintf("turn-%d-", s.turn)) }

// writeAccounts writes a dump of users with a role each. Their hashes have the lowest cost, since Nacos' would take half a minute.
func (s *site) writeAccounts(prefix string) {
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	s.check(err)
	dump := lines(usualAccounts*s.scale, func(i int) string {
		return fmt.Sprintf("INSERT INTO users (username, password, enabled) VALUES ('%[1]s', '%[2]s', 1);\n"+
			"INSERT INTO roles (username, role) VALUES ('%[1]s', '%[4]s');\n"+
			"INSERT INTO permissions (role, resource, action) VALUES ('%[4]s', '%[3]s:*:*', 'rw');",
			fmt.Sprint(prefix, "user-", i), hash, namespace(i), fmt.Sprint(prefix, "team-", i))
	})
	s.write("accounts.sql", []byte(dump))
}
