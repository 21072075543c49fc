package diagnose

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// reachTimeout bounds the attempt to reach one port from this machine.
	reachTimeout = 3 * time.Second
	// grpcOffset is what SDKs add to the port that they are given.
	grpcOffset = 1000
	// greeting begins a gRPC connection: the preface of HTTP/2, and empty settings.
	greeting = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	// A server answers with settings. The type of a frame is its fourth byte.
	settingsFrame = 4
)

// entrance is an address at which clients may come in.
type entrance struct {
	node, host, port string
	grpcPort         int  // 0 without gRPC
	ownGRPCPort      int  // the member's, if the command was given its own HTTP port
	given            bool // it is the command's, not a member's own
	otherOffset      bool // some member's gRPC port is not where SDKs look by default, so they may be set to another
	greets           bool // its gRPC port is known to take plain text
	secure           bool // the command reaches it with HTTPS

	httpErr, certificateErr, grpcErr error
}

// checkPorts tries the command's addresses as an SDK would, and the members' own. Only an address that takes HTTP
// but no gRPC, or shows a wrong certificate, fails. The rest are warnings: the clients may live in another network than the operator.
func checkPorts(ctx context.Context, c *api.Client, nodes []apiv1.NodeDiagnostics) (findings []finding) {
	given := givenEntrances(c.Config().Addrs, nodes)
	others := otherMembers(given, nodes, c.Host())
	all := slices.Concat(given, others)
	trust, err := c.Config().TLS()
	if err != nil { // the files have changed since the command began
		return []finding{{"client ports", "", warned, notChecked(err), ""}}
	}
	var dials sync.WaitGroup
	for _, e := range all {
		dials.Go(func() { e.try(ctx, trust) })
	}
	dials.Wait()
	direct := len(others) < len(nodes)
	reachesMember := slices.ContainsFunc(others, func(e *entrance) bool { return e.httpErr == nil })
	if !direct && !reachesMember { // behind a mapping or a proxy, no client uses the members' own ports
		all = given
	}
	for _, e := range all {
		findings = append(findings, e.finding())
	}
	return findings
}

// otherMembers tells each given entrance which member it leads to, and returns the entrances of the remaining members.
// anyHost is that of a single node, which advertises none.
func otherMembers(given []*entrance, nodes []apiv1.NodeDiagnostics, anyHost string) (others []*entrance) {
	for _, n := range nodes {
		host, port, _ := net.SplitHostPort(n.HTTPAddress) // the node has validated it
		onAnyHost := host == "" || net.ParseIP(host).IsUnspecified()
		if onAnyHost {
			host = anyHost
		}
		i := slices.IndexFunc(given, func(e *entrance) bool { return e.host == host && e.port == port })
		if i < 0 && onAnyHost { // its port may be mapped
			i = slices.IndexFunc(given, func(e *entrance) bool { return e.host == host })
		}
		if i < 0 {
			others = append(others, &entrance{node: n.ID, host: host, port: port, grpcPort: n.GRPCPort})
			continue
		}
		given[i].node = n.ID
		if n.GRPCPort == 0 {
			given[i].grpcPort = 0
		}
		if given[i].port == port {
			given[i].ownGRPCPort = n.GRPCPort
		}
	}
	return others
}

// givenEntrances leaves out a URL without a port or with a prefix, which leads to a web proxy and is no address for an SDK.
func givenEntrances(urls []string, nodes []apiv1.NodeDiagnostics) (given []*entrance) {
	servesGRPC, hasTLS := false, false
	otherOffset := slices.ContainsFunc(nodes, hasOtherOffset)
	for _, n := range nodes {
		servesGRPC = servesGRPC || n.GRPCPort != 0
		hasTLS = hasTLS || slices.ContainsFunc(n.Certificates, func(c apiv1.Certificate) bool { return c.Port == "grpc" })
	}
	for _, text := range urls {
		u, _ := url.Parse(text) // the client has parsed it before
		port, err := strconv.Atoi(u.Port())
		hasPrefix := u.Path != "" && len(api.Roots(text)) == 1
		if err != nil || hasPrefix {
			continue
		}
		e := &entrance{host: u.Hostname(), port: u.Port(), given: true, otherOffset: otherOffset, greets: !hasTLS && u.Scheme == "http"}
		e.secure = u.Scheme == "https"
		if servesGRPC {
			e.grpcPort = port + grpcOffset
		}
		given = append(given, e)
	}
	return given
}

func hasOtherOffset(n apiv1.NodeDiagnostics) bool {
	_, port, _ := net.SplitHostPort(n.HTTPAddress) // the node has validated it
	return n.GRPCPort != 0 && port != strconv.Itoa(n.GRPCPort-grpcOffset)
}

func (e *entrance) try(ctx context.Context, trust *tls.Config) {
	e.httpErr = reach(ctx, net.JoinHostPort(e.host, e.port))
	if e.httpErr == nil && e.secure {
		e.certificateErr = verifyCertificate(ctx, e.host, e.port, trust)
	}
	if e.httpErr != nil || e.grpcPort == 0 {
		return
	}
	address := net.JoinHostPort(e.host, strconv.Itoa(e.grpcPort))
	if e.greets {
		e.grpcErr = reachGRPC(ctx, address, greeting)
	} else {
		e.grpcErr = reach(ctx, address)
	}
}

func (e *entrance) finding() finding {
	const check = "client ports"
	const open = "if clients run in this network, open the port or correct --http-addr and --advertise"
	address := net.JoinHostPort(e.host, e.port)
	switch {
	case e.httpErr != nil && e.node == "":
		return finding{check, e.node, warned, e.httpErr.Error(), "correct this address in --addr or the context, or start what should listen there"}
	case e.httpErr != nil:
		return finding{check, e.node, warned, e.httpErr.Error(), open}
	case e.certificateErr != nil:
		return finding{check, e.node, failed, "clients refuse the certificate at " + address + ": " + e.certificateErr.Error(),
			"install that node's own certificate, from the CA that the clients trust; for an alias or a load balancer, add its name with rollcall tls renew --hosts"}
	case e.grpcErr != nil && e.given:
		advice := fmt.Sprintf("an SDK that is given %s also needs port %d; run doctor at an address that applications use, "+
			"or open or forward %[2]d as TCP to the gRPC port",
			address, e.grpcPort)
		if e.ownGRPCPort != 0 && e.ownGRPCPort != e.grpcPort {
			advice += fmt.Sprintf(", which --grpc-addr has put at %d, unless the SDKs are set to that", e.ownGRPCPort)
		}
		if e.otherOffset {
			return finding{check, e.node, warned, e.grpcErr.Error(), advice}
		}
		return finding{check, e.node, failed, e.grpcErr.Error(), advice}
	case e.grpcErr != nil:
		return finding{check, e.node, warned, e.grpcErr.Error(), open}
	case e.grpcPort != 0:
		address += " and " + strconv.Itoa(e.grpcPort)
	}
	return finding{check, e.node, passed, "this machine reaches " + address, ""}
}

// nameGRPCPort replaces the error of a failed request if the command's first address is a gRPC port. It sends only
// the greeting's first byte, which shows that this is not TLS. An HTTP port would note the whole as a proxy's mistake.
func nameGRPCPort(ctx context.Context, c *api.Client, err error) error {
	given := givenEntrances(c.Config().Addrs, nil)
	if !errors.Is(err, api.ErrUnavailable) || len(given) == 0 {
		return err
	}
	address := net.JoinHostPort(given[0].host, given[0].port)
	if reachGRPC(ctx, address, greeting[:1]) != nil {
		return err
	}
	return fmt.Errorf("%w: %s is a gRPC port; give SDKs and commands the HTTP port, to which SDKs add %d", api.ErrUnavailable, address, grpcOffset)
}

var dialer = sockets.Dialer{Timeout: reachTimeout}

func reach(ctx context.Context, address string) error {
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	conn.Close()
	return nil
}

// verifyCertificate returns only the error of a certificate that does not fit. A node cannot find that itself, because
// it knows neither the names that its clients use nor their CA.
func verifyCertificate(ctx context.Context, host, port string, trust *tls.Config) error {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	conn, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil
	}
	defer conn.Close()
	config := trust.Clone()
	config.ServerName = host
	if unverified, is := errors.AsType[*tls.CertificateVerificationError](tls.Client(conn, config).HandshakeContext(ctx)); is {
		return unverified.Err
	}
	return nil
}

// reachGRPC sends a text and awaits a server's settings, because a proxy accepts a connection whatever is behind it.
func reachGRPC(ctx context.Context, address, text string) error {
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(reachTimeout)) // after a failure here or in the write, the read fails too
	_, _ = io.WriteString(conn, text)
	var answer [4]byte
	_, err = io.ReadFull(conn, answer[:])
	if err != nil || answer[3] != settingsFrame {
		return fmt.Errorf("%s does not answer as a gRPC port, although it is open", address)
	}
	return nil
}
