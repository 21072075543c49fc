package clitest_test

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestHabits_AGuessedWordStaysAName(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("register orders 127.1.0.1:80" + withoutBeats)
		d.prints("instances list", 2, `"list" was read as an argument. Did you mean rollcall instances\?`, "!127.1.0.1")
		d.prints("instances delete orders -o json", 2, `Did you mean rollcall deregister\?`)
		d.prints("instances 127.1.0.1", 2, `Did you mean rollcall instances --ip 127.1.0.1\?`)
		d.prints("instances drain 127.1.0.1", 2, `Did you mean rollcall drain\?`)
		d.prints("overrides ls", 2, `Did you mean rollcall overrides\?`)
		d.prints("subscribers ls", 2, `Did you mean rollcall subscribers\?`)
		d.prints("events ls", 2, `Did you mean rollcall events\?`)
		d.prints("problems ls", 3, `Did you mean rollcall problems\?`)
		d.prints("service list", 3, `Did you mean rollcall services\?`)
		d.prints("apps ls", 3, `Did you mean rollcall apps\?`)
		d.prints("configs ls", 0, "No configurations", "!Did you mean")
		d.prints("configs drafts ls", 0, "No drafts", "!Did you mean")

		d.Must("register ls 127.1.0.2:80" + withoutBeats)
		d.Must("configs set ls -f content")
		d.prints("instances ls", 0, "127.1.0.2", "!127.1.0.1", "!Did you mean")
		d.prints("instances ls --health unhealthy", 0, "!Did you mean")
		d.prints("overrides ls", 0, "!Did you mean")
		d.prints("service ls", 0, "127.1.0.2", "!Did you mean")
		d.prints("configs get ls", 0, "^a: 1$")
	})
}

func TestHabits_AGrayContentIsAnArgumentOrAFlag(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.write("next", "a: 2")
		d.write("editor", `echo "a: 3" > "$1"`)
		d.T.Setenv("VISUAL", "sh editor")
		for _, gray := range []string{" beta", " --gray beta", " beta --gray beta"} {
			d.Must("configs set a.yaml -f content")
			d.Must("configs set a.yaml -f next --gray-ips 127.2.0.1")
			d.prints("configs get a.yaml"+gray, 0, "^a: 2$")
			d.prints("configs diff a.yaml"+gray, 7, `-a: 1\n(.*\n)?\+a: 2`, "!not compared")
			d.prints("configs diff a.yaml -f next"+gray, 0, "No differences", "!not compared")
			d.prints("configs diff a.yaml --to-namespace prod"+gray, 2)
			d.prints("configs delete a.yaml --purge --yes"+gray, 2)
			d.Must("configs edit a.yaml" + gray)
			d.prints("configs get a.yaml"+gray, 0, "^a: 3")
			d.Must("configs delete a.yaml" + gray)
			d.prints("configs get a.yaml", 0, "^a: 1$")
			d.prints("configs delete a.yaml"+gray, 3, "no gray content")
			d.prints("configs diff a.yaml"+gray, 3, "no gray content")

			d.Must("configs set a.yaml -f next --gray-ips 127.2.0.1")
			d.prints(`configs promote a.yaml --gray ""`, 2)
			d.prints("configs promote a.yaml beta --gray other", 2)
			d.Must("configs promote a.yaml --allow lost-canary" + gray)
			d.prints("configs get a.yaml", 0, "^a: 2$")
		}
	})
}

func TestHabits_ARevisionIsAnArgumentOrAFlag(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		for _, text := range []string{"a: 1", "a: 2", "a: 3"} {
			d.write("content", text)
			d.Must("configs set a.yaml -f content")
		}
		revisions := strings.Fields(d.Must("configs history a.yaml -o name"))
		first := revisions[2]
		d.prints("configs history a.yaml --limit 1 -o name", 0, "^"+revisions[0]+"\nThere are more")
		d.prints("configs history a.yaml --limit 3", 0, "created", "!more")
		d.prints("configs get a.yaml "+first, 0, "^a: 1$")
		d.Must("configs set a.yaml -f password --type text --gray-ips 127.2.0.1")
		d.prints("configs diff a.yaml "+first+" beta", 7, "-a: 1")
		d.prints("configs diff a.yaml "+first+" "+first+" --gray beta", 2)
		d.prints(`configs rollback a.yaml --revision ""`, 2)
		d.Must("configs rollback a.yaml --revision " + first)
		d.prints("configs get a.yaml", 0, "^a: 1$")
		d.prints("configs -q b.yaml", 0, "No configurations")
	})
}

func TestHabits_QuotasTakeANamespaceAsAFlag(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("configs set a.yaml -f content")
		d.Must("configs set b.yaml -f content -n prod")
		d.Must("quotas set -n prod --instances 77")
		d.prints("quotas -n prod", 0, "of 77", "b.yaml", "!public")
		d.prints("quotas -n empty", 0, "Namespace empty holds nothing")
		d.prints("quotas configs -n prod", 0, "b.yaml", "!a.yaml")
		d.prints("quotas delete prod -n public", 2)

		d.T.Setenv(cli.EnvNamespace, "prod")
		d.prints("quotas", 0, "prod", "public")
		d.prints("quotas delete", 2, "needs NAMESPACE")
		d.prints(`quotas delete -n ""`, 2)
		d.prints("quotas delete -n prod", 0, "Removed the quota of namespace prod")
	})
}

func TestHabits_InstancesAreDrainedAndDeregisteredAlike(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		for _, instance := range []string{"orders 127.1.0.1:80", "PAY@@tax 127.1.0.1:81", "orders 127.1.0.2:80", "127.1.0.2 127.1.0.3:80"} {
			d.Must("register " + instance + withoutBeats)
		}
		const disabled = "instances --health disabled -o name"
		d.Must("drain 127.1.0.1 --yes")
		d.prints(disabled, 0, "^orders 127.1.0.1:80\nPAY@@tax 127.1.0.1:81\n$")
		d.Must("undrain 127.1.0.1:81 -A")
		d.prints(disabled, 0, "^orders 127.1.0.1:80\n$")
		d.Must("undrain 127.1.0.1")
		d.prints("drain orders", 2)
		d.prints("drain 127.1.0.1 --ip 127.1.0.2", 2)
		d.prints("drain 127.1.0.9", 3)
		d.Must("drain 127.1.0.2 --all --yes") // beside a selector it is a service
		d.prints(disabled, 0, "^127.1.0.2 127.1.0.3:80\n$")

		d.prints("deregister orders 127.1.0.1 --dry-run --wait", 0, `orders +2 +1 `, `127.1.0.2:80 .* 100.0%`, "Nothing was changed")
		d.prints("deregister PAY@@tax 127.1.0.1 --dry-run --require-serving", 1)
		d.prints("instances --ip 127.1.0.1 -o name", 0, "orders", "tax")
	})
}
