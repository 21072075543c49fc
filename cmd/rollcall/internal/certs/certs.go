// Package certs is `rollcall tls`: a certificate authority for clusters that have no other, and the files with
// which their nodes start.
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
			Use: "init DIR", Short: "Make a CA, and a certificate and settings for each node",
			Long: `Make a CA, and for each node a certificate, DIR/NODE.pem and DIR/NODE-key.pem. The folder DIR/NODE
has all that the node needs to form a new cluster with accounts and required TLS: its settings, its
certificate, the cluster secret and the first password of admin. A cluster that already runs takes
only the folder's *.pem.`,
			Example: "  rollcall tls init certs --nodes n1,n2,n3 --hosts registry.example.com",
		}, []string{"n1", "n2", "n3"}, initialize),
		issuing(&cobra.Command{
			Use: "renew DIR", Short: "Make new keys and certificates for all nodes, or for --nodes",
			Long: `Make new keys and certificates for all nodes, or for --nodes. Settings, the cluster secret and the
password stay as they are. A new node in --nodes gets a folder like the others', with which it joins their
cluster, and the names that all their certificates have. It is added to their join lists in DIR.`,
			Example: "  rollcall tls renew certs\n  rollcall tls renew certs --nodes n4",
		}, nil, renew),
		changing(&cobra.Command{
			Use: "add-ca DIR", Short: "Begin a CA rotation: sign with a new CA, trust old and new",
			Example: "  rollcall tls add-ca certs   # then deploy ca.pem everywhere, and renew",
		}, func(dir pki.Dir) ([]string, error) { return nil, dir.AddCA() }),
		changing(&cobra.Command{
			Use: "drop-old-ca DIR", Short: "End a CA rotation: trust only the newest CA",
			Example: "  rollcall tls drop-old-ca certs   # then deploy ca.pem everywhere",
		}, func(dir pki.Dir) ([]string, error) { return nil, dir.DropOldCAs() }),
	)
	return cmd
}

// An issuer makes certificates, and returns the lines that say what to do next.
type issuer func(dir pki.Dir, nodes, hosts []string, validity time.Duration) (steps []string, err error)

func initialize(dir pki.Dir, nodes, hosts []string, validity time.Duration) ([]string, error) {
	if len(nodes) == 0 {
		return nil, cli.Usagef("--nodes is empty: give the host of each node")
	}
	if err := checkFolderNames(nodes); err != nil {
		return nil, err
	}
	if err := dir.Init(nodes, hosts, validity); err != nil {
		return nil, err
	}
	return foundingSteps(dir, nodes), writeFounders(dir, nodes)
}

func renew(dir pki.Dir, nodes, hosts []string, validity time.Duration) (steps []string, err error) {
	// Only a node that is named can be new. Any other that lacks a folder has had it deleted.
	joiners, err := joinerFolders(dir, nodes)
	if err != nil {
		return nil, err
	}
	if len(nodes) == 0 {
		if nodes, err = dir.Nodes(); err != nil {
			return nil, err
		}
	}
	if len(joiners) > 0 {
		shared, err := sharedNames(dir)
		if err != nil {
			return nil, err
		}
		hosts = append(shared, hosts...)
	}
	if err := dir.Renew(nodes, hosts, validity); err != nil {
		return nil, err
	}
	if err := writeJoiners(dir, joiners); err != nil {
		return nil, err
	}
	return renewalSteps(dir, nodes, joiners), nil
}

// issuing makes a command that issues certificates, by default for nodes.
func issuing(cmd *cobra.Command, nodes []string, issue issuer) *cobra.Command {
	cmd.Flags().StringSliceVar(&nodes, "nodes", nodes, "host `names` of the nodes, as in their --advertise")
	hosts := cmd.Flags().StringSlice("hosts", nil, "further `names` and addresses for each certificate")
	days := cmd.Flags().Int("days", 365, "how long the certificates are valid")
	return changing(cmd, func(dir pki.Dir) ([]string, error) {
		if *days < 1 || *days > maxDays {
			return nil, cli.Usagef("--days %d: must be 1 to %d", *days, maxDays)
		}
		return issue(dir, nodes, *hosts, time.Duration(*days)*24*time.Hour)
	})
}

// changing makes a command that changes the directory, and then lists its certificates and the next steps.
func changing(cmd *cobra.Command, change func(pki.Dir) (steps []string, err error)) *cobra.Command {
	cmd.ValidArgsFunction = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs)
	return cli.Local(cmd, func(_ context.Context, s *cli.Session, args []string) error {
		dir := pki.Dir(args[0])
		steps, err := change(dir)
		if errors.Is(err, pki.ErrRotating) {
			s.Note("%v", err)
		} else if err != nil {
			return err
		}
		if err := copyCertificates(dir); err != nil {
			return err
		}
		all, err := list(dir)
		if err != nil {
			return err
		}
		err = s.Print(all, func(t *output.Text) {
			t.Row("FILE", "ISSUER", "EXPIRES", "HOSTS")
			for _, c := range all {
				t.Row(c.File, c.Issuer, c.Expires, c.Hosts)
			}
		})
		for _, step := range steps {
			s.Note("%s", step)
		}
		return err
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
