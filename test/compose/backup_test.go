//go:build compose

package compose

import (
	"os"
	"regexp"
)

// backUpAndRestore runs the commands of docs/backup.md for containers, with this stack's project.
func (s *scene) backUpAndRestore() {
	page, err := os.ReadFile("../../docs/backup.md")
	if err != nil {
		s.t.Fatal(err)
	}
	lines := regexp.MustCompile(`(?m)^docker-compose (exec .*)$`).FindAllStringSubmatch(string(page), -1)
	if len(lines) != 2 {
		s.t.Fatalf("the page has %d commands, want a save and a restore", len(lines))
	}
	dir := s.t.TempDir()
	run := func(line string) {
		s.run(append([]string{"sh", "-c", `"$@" ` + regexp.MustCompile(`[<>] `).ReplaceAllString(line, "$0"+dir+"/"), "sh"}, s.command()...)...)
	}
	run(lines[0][1])
	if err := register("n2", kept, len(s.kept)+1, false); err != nil {
		s.t.Fatal(err)
	}
	run(lines[1][1])
	s.everywhere("after a restore through pipes", names...)
}
