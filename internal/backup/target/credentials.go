package target

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// source is a place where credentials may be.
type source struct {
	name string
	credentials.Provider
}

func defaultSources() []source {
	return []source{
		{"AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", &credentials.EnvAWS{}},
		{"credentials file", &credentials.FileAWSCredentials{}},
		{"role of the machine or pod", &credentials.IAM{}},
	}
}

// chain takes the credentials of the first source that has any, or none, which a public bucket
// accepts. Unlike the library's chain it remembers why it found none. The library calls it under a lock.
type chain struct {
	sources []source
	current credentials.Provider
	missing atomic.Pointer[error]
}

func (c *chain) Retrieve() (credentials.Value, error) { return c.RetrieveWithCredContext(nil) }

func (c *chain) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	reasons := ""
	for _, s := range c.sources {
		value, err := s.RetrieveWithCredContext(cc)
		if value.AccessKeyID != "" && value.SecretAccessKey != "" {
			c.current = s
			c.missing.Store(nil)
			return value, nil
		}
		if err == nil {
			err = errors.New("not set")
		}
		reasons += fmt.Sprintf("; %s: %v", s.name, err)
	}
	c.current = nil
	c.missing.Store(new(errors.New("no credentials were found" + reasons)))
	return credentials.Value{SignerType: credentials.SignatureAnonymous}, nil
}

func (c *chain) IsExpired() bool { return c.current == nil || c.current.IsExpired() }

// explain adds to the error of a request that it was made without credentials.
func (c *chain) explain(err error) error {
	if missing := c.missing.Load(); err != nil && missing != nil {
		return fmt.Errorf("%w (%v)", err, *missing)
	}
	return err
}
