// Package certs is `rollcall tls`: a certificate authority for clusters that have no other.
package certs

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/security/pki"
)

const maxDays = 3650

// Command returns the tls command.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use: "tls", Short: "Make and renew certificates for a cluster", GroupID: cli.GroupAccess,
		Example: "  rollcall tls init certs --nodes n1,n2,n3", Args: cli.Args(), RunE: cli.Help,
	}
	cmd.AddCommand(
		issuing(&cobra.Command{
			Use: "init DIR", Short: "Make a CA and a certificate for each node",
			Example: `  rollcall tls init certs --nodes n1,n2,n3 --hosts registry.example.com
  rollcall serve --http-tls-cert-file certs/n1.pem --http-tls-key-file certs/n1-key.pem`,
		}, []string{"n1", "n2", "n3"}, pki.Dir.Init),
		issuing(&cobra.Command{
			Use: "renew DIR", Short: "Make new keys and certificates for all nodes, or for --nodes",
			Example: "  rollcall tls renew certs\n  rollcall tls renew certs --nodes n4",
		}, nil, pki.Dir.Renew),
		changing(&cobra.Command{
			Use: "add-ca DIR", Short: "Begin a CA rotation: sign with a new CA, trust old and new",
			Example: "  rollcall tls add-ca certs   # then deploy ca.pem everywhere, and renew",
		}, pki.Dir.AddCA),
		changing(&cobra.Command{
			Use: "drop-old-ca DIR", Short: "End a CA rotation: trust only the newest CA",
			Example: "  rollcall tls drop-old-ca certs   # then deploy ca.pem everywhere",
		}, pki.Dir.DropOldCAs),
	)
	return cmd
}

// issuing makes a command that issues certificates; no nodes means all of the directory.
func issuing(cmd *cobra.Command, nodes []string, issue func(pki.Dir, []string, []string, time.Duration) error,
) *cobra.Command {
	cmd.Flags().StringSliceVar(&nodes, "nodes", nodes, "host `names` of the nodes, as in their --advertise")
	hosts := cmd.Flags().StringSlice("hosts", nil, "further `names` and addresses for each certificate")
	days := cmd.Flags().Int("days", 365, "how long the certificates are valid")
	return changing(cmd, func(dir pki.Dir) (err error) {
		if *days < 1 || *days > maxDays {
			return cli.Usagef("--days %d: must be 1 to %d", *days, maxDays)
		}
		if len(nodes) == 0 {
			if nodes, err = dir.Nodes(); err != nil {
				return err
			}
		}
		return issue(dir, nodes, *hosts, time.Duration(*days)*24*time.Hour)
	})
}

// changing makes a command that changes the directory and then lists its certificates.
func changing(cmd *cobra.Command, change func(pki.Dir) error) *cobra.Command {
	cmd.ValidArgsFunction = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs)
	return cli.Local(cmd, func(_ context.Context, s *cli.Session, args []string) error {
		dir := pki.Dir(args[0])
		if err := change(dir); errors.Is(err, pki.ErrRotating) {
			s.Note("%v", err)
		} else if err != nil {
			return err
		}
		all, err := list(dir)
		if err != nil {
			return err
		}
		return s.Print(all, func(t *output.Text) {
			t.Row("FILE", "ISSUER", "EXPIRES", "HOSTS")
			for _, c := range all {
				t.Row(c.File, c.Issuer, c.Expires, c.Hosts)
			}
		})
	})
}

type certificate struct {
	File    string    `json:"file"`
	Issuer  string    `json:"issuer"`
	Expires time.Time `json:"expires"`
	Hosts   []string  `json:"hosts"`
}

func list(dir pki.Dir) (all []certificate, err error) {
	nodes, err := dir.Nodes()
	if err != nil {
		return nil, err
	}
	files := []string{dir.CA()}
	for _, node := range nodes {
		files = append(files, dir.Cert(node))
	}
	for _, file := range files {
		certs, err := pki.Read(file)
		if err != nil {
			return nil, err
		}
		for _, c := range certs {
			all = append(all, certificate{file, c.Issuer.CommonName, c.NotAfter, pki.Names(c)})
		}
	}
	return all, nil
}
