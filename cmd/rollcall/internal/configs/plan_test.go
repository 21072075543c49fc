package configs

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

// publishAsSDK publishes on a Nacos route, which records equal contents too.
func (s shell) publishAsSDK(dataID, content string) {
	s.T.Helper()
	form := url.Values{"tenant": {s.namespace}, "group": {group}, "dataId": {dataID}, "content": {content}}
	if a, err := s.nodes[0].Call("POST", "/nacos/v1/cs/configs", form.Encode()); err != nil || a.Body != "true" {
		s.T.Fatal(a, err)
	}
}

func goingBack(s shell) {
	for _, content := range []string{"good", "bad", "bad"} {
		s.publishAsSDK("twice", content)
	}
	s.prints("configs diff twice", cli.ExitDiffers, "-good", "+bad")
	s.prints("configs rollback twice --dry-run", 0, "replaces revision", "Nothing was changed")
	s.serves(group, "twice", "bad")
	s.Must("configs rollback twice")
	s.serves(group, "twice", "good")
	s.Fails("configs rollback twice --dry-run", cli.ExitUsage, "was a rollback already")

	s.set("canary --gray-tag blue", "only gray")
	s.Must("configs delete canary")
	s.prints("configs rollback canary", 0, "as gray content tag_blue")

	s.publishAsSDK("same", "bad")
	s.publishAsSDK("same", "bad")
	s.Fails("configs rollback same", cli.ExitNotFound, "no other content")
	s.set("same --description new", "bad")
	s.Must("configs rollback same")
	if got := s.Must("configs get same -o json"); strings.Contains(got, `"new"`) {
		s.T.Errorf("the rollback of an attribute left %s", got)
	}
}

func promoting(s shell) {
	s.set("db", "password=old")
	s.set("db --gray-tag blue", "password=old\npool=2")
	later := s.set("db", "password=new")
	s.set("db --gray-tag green", "password=new\npool=3")
	s.Stdin = ""
	s.prints("configs promote db tag_blue --wait --allow lost-canary", cli.ExitDiffers, fmt.Sprintf("undoes revision %d, which 127.0.0.1 published", later), "--allow later-change")
	s.prints("configs promote db tag_blue --dry-run", cli.ExitDiffers, "undoes revision")
	s.serves(group, "db", "password=new")

	s.publishAsSDK("db", "password=new")
	s.Must("configs promote db tag_green --allow lost-canary")
	s.serves(group, "db", "password=new\npool=3")
	s.prints("configs promote db --allow later-change,lost-canary", 0, "Warning: promoting tag_blue undoes")
	s.serves(group, "db", "password=old\npool=2")
}

func reaching(s shell) {
	ctx, stop := context.WithCancel(s.T.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	s.set("app", "one")
	var canary application
	running.Go(func() { canary.run(ctx, s.nodes[1].HTTP, s.namespace) })
	s.Until("configs listeners app", clitest.Prints("1 of 1 listener"))

	s.Stdin = "nobody"
	s.prints("configs set app -f - --gray-ips 127.0.0.99 --wait", cli.ExitDiffers, "Published", "reaches no listener: 0 of 1")
	s.Stdin = "nobody"
	s.prints("configs set app -f - --gray west --gray-labels zone=wset", 0, "reaches 0 of 1 listener", "Warning: the gray content west reaches no listener")
	s.Must("configs delete app --gray west")
	s.Stdin = "canary"
	s.prints("configs set app -f - --gray-ips 127.0.0.1 --wait", 0, "reaches 1 of 1 listener")

	const stays = "The gray content beta stays, so this content does not reach its 1 listener"
	s.Stdin = "two"
	s.prints("configs set app -f - --wait --allow leftover-beta", 0, "reaches 0 of 1 listener", stays, "1 with a gray content, 0 without")
	byHand := s.set("app", "by hand")
	s.write("reach/app", "three")
	s.prints("configs apply $DIR/reach --yes --wait --allow leftover-beta", 0, fmt.Sprintf("replaces revision %d by 127.0.0.1, 20", byHand), stays, "1 with a gray content")
	s.prints("configs apply $DIR/reach --yes", 0, "No changes", stays)
	s.prints("configs diff -f $DIR/reach", 0, "No differences", "also has the gray content beta")
	s.prints("configs diff app -f $DIR/reach/app", 0, "also has the gray content beta")
	s.set("app -n reach-source", "four")
	s.Must("configs export $DIR/reach.zip -n reach-source")
	s.prints("configs import $DIR/reach.zip --overwrite --yes", 0, stays)
	if canary.holds() != "canary" {
		s.T.Errorf("the listener holds %q", canary.holds())
	}
}

func namingNamespaces(s shell) {
	s.write("spaces/a", "a")
	s.prints("configs apply $DIR/spaces --yes", 0, "Plan for namespace "+s.namespace+" (new)", "Namespace: "+s.namespace+" (new)")
	s.set("b", "b")
	s.prints("configs apply $DIR/spaces --prune --yes --namespace=", cli.ExitUsage, "would change namespace "+s.namespace, "--allow empty-namespace")
	s.Fails("configs delete b --yes --namespace=", cli.ExitUsage, "-n is empty")
	s.serves(group, "b", "b")
	s.Stdin = "x"
	s.Must("configs set stale -f - -n public")
	s.T.Setenv(cli.EnvNamespace, "")
	s.prints("configs apply $DIR/spaces --prune --dry-run", cli.ExitUsage, "ROLLCALL_NAMESPACE is empty, so this would change namespace public")
	s.prints("configs apply $DIR/spaces --prune --dry-run --allow empty-namespace", 0, "stale")
	s.Must("configs apply $DIR/spaces --prune --dry-run -n " + s.namespace)
	for _, change := range []string{"configs delete stale --purge --yes", "configs set stale -f -", "configs trim stale --yes"} {
		s.Fails(change, cli.ExitUsage, "ROLLCALL_NAMESPACE is empty")
	}
	s.Must("configs delete stale --yes -n public")
	s.T.Setenv(cli.EnvNamespace, s.namespace)
	s.prints("configs apply $DIR/spaces --yes --namespace=", cli.ExitUsage, "namespace "+s.namespace)
	s.Must("configs apply $DIR/spaces --prune --yes --namespace= --allow empty-namespace")
	s.serves(group, "b", "")

	s.write("renamed/A", "a")
	s.Fails("configs apply $DIR/renamed --prune --yes --strict", cli.ExitUsage, "differs from a only in case")
	s.Fails("configs apply $DIR/renamed --prune --yes", cli.ExitDiffers, "--allow similar-name")
	s.Must("configs apply $DIR/renamed --dry-run --allow similar-name")

	typo := shell{s.Shell, s.nodes, strings.ToUpper(s.namespace)}
	s.Must("configs export $DIR/spaces.zip")
	for _, line := range []string{"apply $DIR/spaces --yes -n ", "set a -f $DIR/spaces/a -n ", "import $DIR/spaces.zip --yes -n ", "clone a --yes --to-namespace "} {
		s.prints("configs "+line+typo.namespace, cli.ExitDiffers, "but "+s.namespace+" does", "--allow similar-namespace")
	}
	typo.serves(group, "a", "")
	s.Must("configs apply $DIR/spaces --yes --allow similar-namespace -n " + typo.namespace)
	typo.serves(group, "a", "a")
	s.Must("configs set c -f $DIR/spaces/a -n " + typo.namespace)
	s.Fails("configs apply $DIR/spaces --allow everything", cli.ExitUsage, "similar-namespace")
}

func cloning(s shell) {
	target := shell{s.Shell, s.nodes, s.namespace + "-copy"}
	s.set("G/a --type json --tags pay", "[1]")
	s.set("G/b", "ours")
	s.set("G/b -n "+target.namespace, "theirs")
	s.prints("configs clone --yes --to-namespace "+target.namespace, cli.ExitDiffers, "1 created, 0 updated, 0 unchanged, 1 skipped", "--overwrite")
	target.serves("G", "b", "theirs")
	s.prints("configs get G/a -o json -n "+target.namespace, 0, `"type": "json"`, `"tags": "pay"`)
	s.prints("configs clone G/b --overwrite --diff --yes --to-namespace "+target.namespace, 0, "-theirs", "+ours", "1 updated")
	target.serves("G", "b", "ours")
	s.Fails("configs clone missing --to-namespace "+target.namespace, cli.ExitNotFound, "does not exist")
	s.Fails("configs clone --to-namespace=", cli.ExitUsage, "--to-namespace")
}

func checking(s shell) {
	const tab = "shop:\n  open: true\n\t\n  limit: 5\n"
	s.write("checked/tab.yaml", tab, "checked/G/broken.xml", "<a>", "checked/comment.json", `{"a": 1} // why`)
	s.prints("configs set tab.yaml -f $DIR/checked/tab.yaml --strict", cli.ExitUsage, "line 3, column 1")
	s.serves(group, "tab.yaml", "")
	s.prints("configs apply $DIR/checked --yes --strict --force-file G/broken.xml", cli.ExitUsage, "tab.yaml: line 3")
	s.Fails("configs apply $DIR/checked --yes --force-file broken.xml", cli.ExitUsage, "names none")
	s.prints("configs apply $DIR/checked --yes --force-file G/broken.xml", cli.ExitUsage, "tab.yaml: line 3, column 1", "--force-file")
	s.prints("configs apply $DIR/checked --yes --force-file G/broken.xml --force-file tab.yaml", 0, "Applied 3 changes")
	s.serves(group, "tab.yaml", tab)
	s.prints("configs apply $DIR/checked --yes", 0, "No changes", "broken.xml: Warning: not valid XML")
	s.Must("configs apply $DIR/checked --yes --strict --force-file tab.yaml --force-file $DIR/checked/G/broken.xml")
	s.Stdin = "a=1"
	s.prints("configs set tab.yaml -f - --type properties", 0, "the type is properties, but the name says yaml")
}
