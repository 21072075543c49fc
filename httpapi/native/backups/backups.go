// Package backups serves backup and restore, to administrators only: a backup holds the
// password hashes and the key that signs tokens.
package backups

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	mediaType = "application/octet-stream"
	// transferTimeout replaces the server's deadlines, which are made for small messages.
	transferTimeout = 15 * time.Minute
	// maxTransfers bounds the calls in progress. Each takes a core and keeps a state alive.
	maxTransfers = 4
)

// Service takes and restores backups; see package backup.
type Service interface {
	Manifest() (apiv1.BackupManifest, error)
	// Save writes a backup to what open returns for its size in bytes.
	Save(open func(size int64) io.Writer) error
	Restore(ctx context.Context, from io.Reader, o apiv1.RestoreOptions) (apiv1.RestoreResult, error)
}

// Endpoints returns the routes.
func Endpoints(s Service) []rest.Endpoint {
	h := handlers{s, make(chan struct{}, maxTransfers)}
	read := request.Access{State: request.NeedConsistent, Right: request.RightAdmin}
	save := rest.Get("/backup", "saveBackup", "Download a backup", read)
	manifest := rest.Get("/backup/manifest", "getBackupManifest", "Describe what a backup would contain now", read)
	restore := rest.Post("/backup/restore", "restoreBackup", "Restore a backup", request.AdminWrite)
	save.Produces, restore.Consumes = mediaType, mediaType
	return rest.Tagged("backup", rest.Stream(save, h.save), rest.JSON(manifest, h.manifest), rest.JSON(restore, h.restore))
}

type handlers struct {
	service Service
	slots   chan struct{}
}

// transfer runs work in one of the slots and with the long deadline.
func (h handlers) transfer(c *rest.Call, work func() error) error {
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	default:
		return registry.ErrOverloaded.Because("too many backups are in progress on this node")
	}
	conn, deadline := http.NewResponseController(c.Request.Gin.Writer), time.Now().Add(transferTimeout)
	if err := errors.Join(conn.SetReadDeadline(deadline), conn.SetWriteDeadline(deadline)); err != nil {
		return err
	}
	return work()
}

func (h handlers) save(c *rest.Call, _ *struct{}) error {
	err := h.transfer(c, func() error {
		return h.service.Save(func(size int64) io.Writer {
			c.Request.Gin.Header("Content-Length", strconv.FormatInt(size, 10))
			c.Request.Gin.Header("Cache-Control", "no-store")
			c.Request.Head(http.StatusOK, []string{mediaType})
			return c.Request.Gin.Writer
		})
	})
	c.Audit("backup.save", "cluster", nil, nil, err)
	return err
}

func (h handlers) manifest(c *rest.Call, _ *struct{}) (m apiv1.BackupManifest, err error) {
	err = h.transfer(c, func() error {
		m, err = h.service.Manifest()
		return err
	})
	return m, err
}

type restoreInput struct {
	AllowForeign bool `query:"allowForeign" doc:"Replace the services of this cluster by those of another."`
	KeepAccounts bool `query:"keepAccounts" doc:"Keep the users, permissions, tokens and revocations of this cluster. Default: true for its own backup, unless exact is set."`
	Exact        bool `query:"exact" doc:"Also replace the ephemeral instances and Dubbo's mappings."`
	IgnoreMemory bool `query:"ignoreMemory" doc:"Restore although the backup does not fit the memory of every member."`
}

// options tell keepAccounts=false from a request without that parameter.
func (in *restoreInput) options(c *rest.Call) apiv1.RestoreOptions {
	o := apiv1.RestoreOptions{AllowForeign: in.AllowForeign, Exact: in.Exact, IgnoreMemory: in.IgnoreMemory}
	if c.Request.Gin.Query("keepAccounts") != "" {
		o.KeepAccounts = &in.KeepAccounts
	}
	return o
}

func (h handlers) restore(c *rest.Call, in *restoreInput) (result apiv1.RestoreResult, err error) {
	if c.Request.Gin.ContentType() != mediaType { // which no page of another origin can send
		return result, rest.Errorf(apiv1.CodeMediaType, "send the backup with Content-Type: %s", mediaType)
	}
	err = h.transfer(c, func() error {
		result, err = h.service.Restore(c.Context, c.Request.Gin.Request.Body, in.options(c))
		return err
	})
	c.Audit("backup.restore", "cluster", result.Replaced, result.Restored, err)
	if errors.Is(err, registry.ErrUnsupported) || errors.Is(err, registry.ErrGuardFailed) { // as a 503 it would be uploaded again and again
		err = rest.Errorf(apiv1.CodeConflict, "%v", err)
	}
	return result, err
}
