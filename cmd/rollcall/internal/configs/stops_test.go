package configs

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

// These tests pass no flag for safety.

const plainSet = "configs set orders.yaml -f $DIR/next --wait"

// refusedText checks that a new text is an error for each way to publish it, and that --force passes it.
func (f *fleet) refusedText(name, text string) {
	f.T.Helper()
	f.write("bad", text, name+".d/"+name, text)
	set := "configs set " + name + " -f $DIR/bad"
	apply := "configs apply $DIR/" + name + ".d --yes"
	for _, line := range []string{set, set + " --dry-run", set + " --draft", set + " --gray-tag blue", apply, apply + " --draft"} {
		f.prints(line, cli.ExitUsage, "line ", "--force")
	}
	f.prints("configs history "+name, cli.ExitNotFound, "does not exist")
	f.prints(apply+" --force-file "+name, 0, "Applied 1 change")
	f.prints(apply, 0, "Warning: line ", "No changes")
	f.prints(set+" --description same", 0, "Warning: line ")
}

func TestStops_ATextThatSpringCannotLoad(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.refusedText("tag.yaml", "password: !Xy7kq\n")
		f.refusedText("path.properties", `dir=C:\users`)
	})
}

func TestStops_ConflictMarkersAndInvalidTOML(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.refusedText("merged.properties", "<<<<<<< HEAD\na=1\n=======\na=2\n>>>>>>> other\n")
		f.refusedText("broken.toml", "a = \n")
	})
}

func TestStops_TheMaskAndAnEmptiedSecret(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.refusedText("masked.properties", "password=••••••\n")
		f.refusedText("emptied.yaml", "db:\n  password: #Abc123\n")
	})
}

func TestStops_AnOldTextOnlyWarns(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(1, java)
		const bad = "password: !Xy7kq\n"
		if err := f.apps["10.0.0.1"].client.Publish(group, "orders.yaml", bad); err != nil {
			f.T.Fatal(err)
		}
		f.Must("configs export $DIR/all.zip")
		f.prints("configs import $DIR/all.zip -n imported --yes", 0, "Spring cannot load", "1 created")
		f.prints("configs clone --to-namespace cloned --yes", 0, "1 created")
		f.Must(plainSet)
		f.Must("configs rollback orders.yaml --wait")
		f.holders(bad, 1)
	})
}

func TestStops_ATextForcedOntoATagIsStillNewForEverybody(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.write("bad", "password: !Xy7kq\n")
		f.Must("configs set orders.yaml -f $DIR/bad --gray-tag blue --force")
		f.prints("configs set orders.yaml -f $DIR/bad", cli.ExitUsage, "--force")
	})
}

func TestStops_AnEditKeepsARefusedText(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.write("bad", "password: !Xy7kq\n")
		f.T.Setenv("EDITOR", "cp "+f.Dir+"/bad")
		f.T.Setenv("TMPDIR", f.Dir)
		f.prints("configs edit orders.yaml", cli.ExitUsage, "Spring cannot load", "Your text is in")
		f.prints("configs get orders.yaml", 0, "v: 1")
	})
}

func TestStops_APromotionAfterTheCanaryHasDied(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(3, java)
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 2")
		f.holders("v: 2", 1)
		id := f.draft("configs promote orders.yaml")
		f.write("all/orders.yaml", "v: 2")
		f.kill("10.0.0.1")
		time.Sleep(time.Second)
		const promote = "configs promote orders.yaml"
		for _, line := range []string{
			promote, promote + " --yes", promote + " --dry-run", promote + " --allow later-change", "configs approve --yes " + id,
			plainSet, plainSet + " --gray-ips 10.0.0.1,10.0.0.2", "configs apply $DIR/all --yes",
		} {
			f.Stdin = "y\n"
			f.unchanged(line, cli.ExitDiffers, "10.0.0.1 does not listen any more", "--allow lost-canary")
		}
		f.Must(promote + " --allow lost-canary")
		f.holders("v: 2", 2)
	})
}

func TestStops_APromotionOverAColleaguesFix(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 2")
		f.set("orders.yaml", "v: fixed")
		f.holders("v: fixed", 1)
		f.unchanged("configs promote orders.yaml --yes", cli.ExitDiffers, "undoes revision", "--allow later-change")
		approve := "configs approve --yes " + f.draft("configs promote orders.yaml --allow later-change")
		f.unchanged(approve, cli.ExitDiffers, "--allow later-change", "still waits")
		f.Must(approve + " --allow later-change")
		f.holders("v: 2", 2)
	})
}

func TestStops_AForgottenBetaFailsTheWait(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 9")
		f.prints(plainSet, cli.ExitDiffers, "Published", "10.0.0.1", "--allow leftover-beta")
		f.holders("v: 2", 1)
		f.prints(plainSet, cli.ExitDiffers, "(no change)", "--allow leftover-beta")
		f.prints(plainSet+" --allow leftover-beta", 0, "do not have the change")
	})
}

func TestStops_AHungMemberFailsTheWait(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.start("10.0.0.1", java, 3)
		time.Sleep(10 * time.Second)
		f.cluster.Isolate(f.nodes[2], cluster.Fault{Drop: true})
		time.Sleep(5 * time.Second)
		f.prints(plainSet, cli.ExitDiffers, "Published", "n3 does not respond", "--allow absent-member")
		f.prints(plainSet+" --allow absent-member", 0, "No response from n3")
	})
}

func TestStops_ARestartedNodeDoesNotSayThatNobodyListens(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		f.nodes[0].Stop()
		time.Sleep(20 * time.Second)
		f.nodes[0].Start()
		f.cluster.WaitReady()
		f.prints(plainSet, 0, "2 of 2 listeners up to date")
	})
}

// writingLines has each command that changes something in the namespace of -n.
func (f *fleet) writingLines() []string {
	f.T.Setenv("EDITOR", "false")
	f.write("all/orders.yaml", "v: 2")
	f.Must("configs export $DIR/all.zip")
	id := f.draft("configs set other.yaml -f $DIR/next")
	return []string{
		plainSet, plainSet + " --dry-run", "configs edit orders.yaml", "configs delete orders.yaml --yes", "configs rollback orders.yaml",
		"configs promote orders.yaml --yes", "configs apply $DIR/all --yes", "configs import $DIR/all.zip --yes",
		"configs clone --to-namespace other --yes", "configs discard --yes " + id, "configs approve --yes " + id,
	}
}

func TestStops_AnEmptyNamespace(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		lines := f.writingLines()
		for _, line := range lines {
			f.unchanged(line+" --namespace=", cli.ExitUsage, "--allow empty-namespace")
		}
		f.prints(plainSet+" --namespace= --allow empty-namespace", 0, "Published")
		f.T.Setenv(cli.EnvNamespace, "")
		for _, line := range lines {
			f.unchanged(line, cli.ExitUsage, "ROLLCALL_NAMESPACE is empty")
		}
		f.prints("configs rollback orders.yaml -n public", 0, "Restored")
	})
}

func TestStops_ADisplayName(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.propose(command.NamespaceCreate{Namespace: registry.Namespace{ID: "prod", Name: "Production"}})
		f.write("all/orders.yaml", "v: 2")
		lines := f.writingLines()
		lines[len(lines)-1] = "configs trim --yes" // an approval takes its namespace from the draft
		for _, line := range lines {
			f.unchanged(line+" -n Production", cli.ExitUsage, "the id prod", "--allow namespace-name")
		}
		f.unchanged("configs clone --to-namespace Production --yes", cli.ExitUsage, "--allow namespace-name")
		approve := "configs approve --yes " + f.draft("configs set orders.yaml -f $DIR/next -n Production --allow namespace-name")
		f.unchanged(approve, cli.ExitUsage, "--allow namespace-name")
		f.prints("configs get orders.yaml -n Production", cli.ExitNotFound, "the id prod")
		f.prints(approve+" --allow namespace-name", 0, "Published")
	})
}

func TestStops_AnApprovalNamesABrokenText(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.write("bad", "password: !Xy7kq\n")
		approve := "configs approve --yes " + f.draft("configs set orders.yaml -f $DIR/bad --force")
		f.unchanged(approve, cli.ExitDiffers, "Spring cannot load", "--allow syntax")
		f.prints(approve+" --allow syntax", 0, "Published")
	})
}

func TestStops_NoneBlocksARepair(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(4, java)
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 2")
		f.holders("v: 2", 1)
		wider := f.set("orders.yaml --gray-ips 10.0.0.1,10.0.0.2", "v: 2")
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: bad")
		f.set("orders.yaml", "v: worse")
		f.holders("v: worse", 3)
		f.kill("10.0.0.1")
		f.refuse("10.0.0.4")
		time.Sleep(10 * time.Second)
		for _, line := range []string{
			"configs rollback orders.yaml", fmt.Sprint("configs rollback orders.yaml ", wider), "configs delete orders.yaml --gray beta --yes",
		} {
			if got := f.Exec(line); got.Code != 0 || strings.Contains(got.Stderr, "Stop ") {
				f.T.Errorf("%s: %+v", line, got)
			}
		}
		f.holders("v: 1", 2)
	})
}
