package clitest_test

import "testing"

func TestHabits_AGuessedWordStaysAName(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("register orders 127.1.0.1:80" + withoutBeats)
		d.prints("instances list", 0, `"list" was read as an argument. Did you mean rollcall instances\?`, "!127.1.0.1")
		d.prints("instances delete orders -o json", 0, `Did you mean rollcall deregister\?`)
		d.prints("instances 127.1.0.1", 0, `Did you mean rollcall instances --ip 127.1.0.1\?`)
		d.prints("overrides ls", 0, `Did you mean rollcall overrides\?`)
		d.prints("service list", 3, `Did you mean rollcall services\?`)
		d.prints("apps ls", 3, `Did you mean rollcall apps\?`)
		d.prints("configs ls", 0, "No configurations", "!Did you mean")
		d.prints("configs drafts ls", 0, "No drafts", "!Did you mean")

		d.Must("register ls 127.1.0.2:80" + withoutBeats)
		d.Must("configs set ls -f content")
		d.prints("instances ls", 0, "127.1.0.2", "!127.1.0.1", "!Did you mean")
		d.prints("service ls", 0, "127.1.0.2", "!Did you mean")
		d.prints("configs get ls", 0, "^a: 1$")
	})
}
