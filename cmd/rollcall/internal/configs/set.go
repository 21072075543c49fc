package configs

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

func newSet() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "set NAME", Short: "Publish a file, for all clients or as a gray release",
		Long: "Publish the exact bytes of a UTF-8 file. Attributes that you do not name stay as they are.\n" +
			"A new text must have no syntax error. A gray content reaches only some clients, until promote or delete --gray ends it.",
		Example: `  rollcall configs set shop.yaml -f shop.yaml --wait
  rollcall configs set shop.yaml -f next.yaml --draft --reason 'larger pool'
  rollcall configs set shop.yaml -f next.yaml --gray-share 25% --wait
  rollcall configs set shop.yaml -f next.yaml --gray-ips 10.0.0.7,10.0.0.8
  rollcall configs set shop.yaml -f next.yaml --gray east --gray-labels zone=east`,
	})
	f := cmd.Flags()
	file := f.StringP("file", "f", "", "the content; - reads standard input")
	f.String("type", "", "text, properties, yaml, json, xml, html or toml; default for a new one: by the name's extension")
	f.String("description", "", "a description")
	f.String("app", "", "the application's `name`")
	f.String("tags", "", "labels for searches, separated by commas")
	f.String("gray-share", "", "only for this `count` or percentage of the addresses that listen now, such as 1 or 25%; the gray content is named beta")
	f.String("gray-ips", "", "only for clients at these IP `addresses`; the gray content is named beta")
	f.String("gray-tag", "", "only for clients with this `tag`; the gray content is named tag_TAG")
	f.String("gray-labels", "", "only for clients with all these `key=value` labels; needs --gray")
	f.String("gray", "", "the `name` of the gray content of --gray-labels")
	ifRevision := f.Uint64("if-revision", 0, "publish only over this `revision`; 0 only creates")
	addDryRun(cmd)
	addDraft(cmd)
	addChecks(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnUntried, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		c, err := publishOf(f, k)
		if err != nil {
			return err
		}
		share, err := shareOf(f, c)
		if err != nil {
			return err
		}
		if *file == "" {
			return cli.Usagef("set needs -f FILE, or -f - for standard input")
		}
		if f.Changed("if-revision") {
			c.IfRevision = ifRevision
		}
		if c.Content, err = s.readContent(ctx, *file); err != nil {
			return err
		}
		if share != nil {
			return s.publishShare(ctx, c, *share)
		}
		o, err := s.prepare(ctx, c)
		if err != nil {
			return err
		}
		return o.publish(ctx, c.Gray, "Published")
	})
}

// publishOf is the publish that the flags describe, without its content.
func publishOf(f *pflag.FlagSet, k apiv1.ConfigKey) (c apiv1.ConfigChange, err error) {
	given := func(flag string) *string {
		if !f.Changed(flag) {
			return nil
		}
		return new(f.Lookup(flag).Value.String())
	}
	c = change(apiv1.ConfigPublish, k)
	c.Description, c.AppName, c.Tags = given("description"), given("app"), given("tags")
	if word := given("type"); word != nil {
		if c.Type = new(config.TypeOfWord(*word)); *c.Type == "" {
			return c, cli.Usagef("--type %q: must be text, properties, yaml, json, xml, html or toml", *word)
		}
	}
	if config.Encrypted(k.DataID) {
		return c, errEncrypted(k)
	}
	c.Gray, err = grayOf(given("gray-ips"), given("gray-tag"), given("gray-labels"), given("gray"))
	return c, err
}

// shareOf is nil without --gray-share.
func shareOf(f *pflag.FlagSet, c apiv1.ConfigChange) (*configplan.Share, error) {
	flag := f.Lookup("gray-share")
	switch {
	case !flag.Changed:
		return nil, nil
	case c.Gray != nil:
		return nil, cli.Usagef("--gray-share chooses the clients itself, so it does not go with --gray-ips, --gray-tag or --gray-labels")
	case flag.Value.String() == "":
		return nil, cli.Usagef("--gray-share is empty; nothing was published")
	}
	share, err := configplan.ParseShare(flag.Value.String())
	if err != nil {
		return nil, cli.Usagef("--gray-share: %v", err)
	}
	return &share, nil
}

// grayOf is nil only if no flag is given: an empty shell variable must not publish to all clients.
func grayOf(ips, tag, labels, grayName *string) (*apiv1.ConfigGray, error) {
	var grays []config.Gray
	if ips != nil {
		grays = append(grays, config.Beta(strings.Join(input.Addresses(*ips), ",")))
	}
	if tag != nil {
		grays = append(grays, config.Tag(*tag))
	}
	if labels != nil && grayName != nil {
		grays = append(grays, config.Labels(*grayName, strings.Join(input.List(*labels), ",")))
	}
	switch {
	case (labels == nil) != (grayName == nil):
		return nil, cli.Usagef("--gray NAME and --gray-labels go together; --gray-ips and --gray-tag need no name")
	case len(grays) > 1:
		return nil, cli.Usagef("a gray content has one rule: --gray-ips, --gray-tag or --gray-labels")
	case len(grays) == 0:
		return nil, nil
	case grays[0].Rule == "" || grays[0].Name == "":
		return nil, cli.Usagef("the gray rule or its name is empty; nothing was published")
	}
	return new(apiv1.ConfigGray(grays[0])), nil
}
