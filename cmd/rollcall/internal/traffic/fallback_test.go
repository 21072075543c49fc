package traffic

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// lenders has pay and tax in dev, pay in shared, and a consumer of pay in public whose SDK ignores an empty list.
func lenders(t *testing.T) *clitest.Shell {
	s, c := clitest.Live(t, commands, nil)
	for _, instance := range []string{"pay 10.0.0.1:80 -n dev -m zone=a", "tax 10.0.0.1:81 -n dev", "pay 10.0.0.2:80 -n shared"} {
		s.Must("register " + instance + lasting)
	}
	grpcclient.Dial(t, c.Members()[1].Node.GRPC().Addr().String()).Subscribe("pay", "")
	time.Sleep(time.Second)
	return s
}

func TestFallback_SetAndRemove(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := lenders(t)
		set := func(lines ...string) {
			for _, line := range lines {
				s.Run("namespaces set " + line)
			}
		}
		set("lab --fallback=", "lab --fallback dev --fallback=", "lab --fallback dev,none", "lab --group= --fallback dev", "lab -g G", "lab --dry-run",
			"lab --name Lab --fallback lab -y", "lab --name Lab --fallback a,b,c,d,e,f,g,h,i -y", "lab --name Lab --fallback dve",
			"public --name Public --fallback shared -y", "lab --fallback none", "public --fallback dev --dry-run")
		s.Run("namespaces")
		set("public --fallback shared --fallback dev -y --wait", "public --fallback shared,dev --wait", "public --fallback dev -y --wait -o json",
			"lab --name Lab -g G --fallback dev/DEFAULT_GROUP -y", "lab --fallback none", "lab --description tests", "lab --fallback shared -y")
		s.Run("namespaces", "drain G@@pay 10.0.0.1 -n lab", "namespaces delete lab")
		set("public --fallback none -y --wait", "public --fallback none -y --allow outage --wait", "public --fallback none --wait", "public --fallback none --wait --ignore agent=Nacos-Go-*")
		s.Golden("fallback")
	})
}

func TestFallback_ViewsNameTheSource(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := lenders(t)
		s.Must("namespaces set public --fallback dev -y --wait")
		s.Run("services -A", "service pay", "instances", "instances tax -o json", "instances -A", "subscribers", "problems tax", "apps",
			"services delete tax", "services set tax -m a=b", "services delete tax")
		watch := s.Start("watch pay")
		watch.Await("falls back to dev")
		s.Must("register pay 10.0.0.3:80" + lasting)
		watch.Await("no longer")
		s.Record("watch pay", watch.Interrupt())
		s.Golden("borrowed")
	})
}

func TestFallback_Drains(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := lenders(t)
		s.Must("namespaces set public --fallback dev,shared -y --wait")
		for _, line := range []string{"drain pay 10.0.0.1", "drain --ip 10.0.0.1 -n public", "undrain pay 10.0.0.1", "set pay 10.0.0.1 --weight 2", "deregister pay 10.0.0.1:80"} {
			s.Fails(line, cli.ExitFailure, "comes from a fallback to dev: change it there, as pay -n dev")
		}
		s.Run("drain --ip 10.0.0.1 -n dev", "drain -m zone=a -y --wait", "drain -m zone=a -A -y --wait", "drain pay 10.0.0.2 -n shared")
		s.Must("undrain -m zone=a -A")
		s.Must("register pay 10.0.0.3:80" + lasting)
		s.Must("register web 10.0.0.1:82" + lasting)
		s.Run("drain --ip 10.0.0.1 -n public -y --wait", "drain --outside 10.0.0.2 -A", "drain pay 10.0.0.3", "drain --ip 10.0.0.3", "drain --all", "drain --all -A", "drain pay 10.0.0.3 -y --wait",
			"instances pay", "undrain pay 10.0.0.3 --dry-run")
		s.Golden("failover")
	})
}
