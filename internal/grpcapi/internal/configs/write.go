package configs

import (
	"context"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// largeWriteTimeout outlasts the service's wait for the turn of a large write.
const largeWriteTimeout = 15 * time.Second

// put is the operation of a publish.
func (c *call) put() config.Op {
	more := c.Additions
	op := config.Op{Action: config.Put, Key: c.Key(), Gray: grayOf(more), IfMD5: c.CasMD5, Value: config.Value{
		Content: c.Content, EncryptedDataKey: more["encryptedDataKey"],
		Attributes: config.Attributes{
			Type: config.TypeOf(more["type"]), AppName: more["appName"], Desc: more["desc"],
			Use: more["use"], Effect: more["effect"], Schema: more["schema"], Tags: more["config_tags"],
		},
	}}
	if _, given := more["appName"]; !given {
		op.Keep |= config.FieldAppName
	}
	if _, given := more["config_tags"]; !given {
		op.Keep |= config.FieldTags
	}
	return op
}

// grayOf is the gray content that a publish selects. The Go SDK sends every entry, empty if unused.
func grayOf(more map[string]string) config.Gray {
	if addresses := strings.TrimSpace(more["betaIps"]); addresses != "" {
		return config.Beta(addresses)
	}
	if tag := strings.TrimSpace(more["tag"]); tag != "" {
		return config.Tag(tag)
	}
	return config.Labels(more["grayName"], strings.ReplaceAll(more["grayRuleExp"], "&&", ","))
}

// delete is the operation of a remove.
func (c *call) delete() config.Op {
	op := config.Op{Action: config.Delete, Key: c.Key()}
	if tag := strings.TrimSpace(c.Tag); tag != "" {
		op.Gray = config.Tag(tag)
	}
	return op
}

func (c *call) write(op config.Op) (*payload.Payload, error) {
	who, err := c.authenticate(c.Tenant, c.Group)
	if err != nil {
		return nil, err
	}
	info, _ := c.client.conn.Info()
	origin := registry.Origin{Addr: c.client.gray.Address, Agent: info.Version}
	author := origin
	if c.witness.NeedsLogin() {
		origin.User, author.User = who.Name(), who.Name()
	} else {
		author.User = c.Additions["src_user"] // unproven, so the audit log does not name it
	}
	timeout := c.opts.WriteTimeout
	if len(c.in.Body) >= largeRequest {
		timeout = largeWriteTimeout
	}
	ctx, cancel := context.WithTimeout(note.With(c.ctx, command.Note{Origin: origin}), timeout)
	defer cancel()
	write := config.Write{Author: author, Reason: c.Additions["changeMessage"], Ops: []config.Op{op}}
	if _, err := who.Writer().Write(ctx, write); err != nil {
		return nil, err
	}
	return configmsg.Done(c.in.Type), nil
}
