package target

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// S3 keeps objects under a prefix of a bucket. It is safe for concurrent use.
type S3 struct {
	client         *minio.Client
	bucket, prefix string
	credentials    *chain
}

// NewS3 takes https://HOST/BUCKET[/PREFIX] and makes no request. Credentials come from
// AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, the AWS credentials file, or the role of the
// machine or pod, in this order. Errors do not repeat the address, which may hold a password.
//
// The addressing "path" puts the bucket into the path, "virtual-host" into the host name, and "auto" or "" leaves the
// choice to the library.
func NewS3(address, addressing string) (*S3, error) {
	return newS3(address, addressing, defaultSources(), nil)
}

var addressings = map[string]minio.BucketLookupType{
	"": minio.BucketLookupAuto, "auto": minio.BucketLookupAuto, "path": minio.BucketLookupPath, "virtual-host": minio.BucketLookupDNS,
}

// newS3 dials with dial unless that is nil.
func newS3(address, addressing string, sources []source, dial func(context.Context, string, string) (net.Conn, error)) (*S3, error) {
	lookup, known := addressings[addressing]
	if !known {
		return nil, fmt.Errorf("addressing %q (--backup-s3-addressing) must be auto, path or virtual-host", addressing)
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.RawQuery != "" {
		return nil, errors.New("must be https://HOST/BUCKET or https://HOST/BUCKET/PREFIX")
	}
	if u.User != nil {
		return nil, errors.New("must hold no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	bucket, prefix, _ := strings.Cut(strings.Trim(u.Path, "/")+"/", "/")
	if err := s3utils.CheckValidBucketName(bucket); err != nil {
		return nil, err
	}
	transport, err := minio.DefaultTransport(u.Scheme == "https")
	if err != nil {
		return nil, err
	}
	transport.DisableKeepAlives = true // requests are rare, and nothing is left to close
	if dial != nil {
		transport.DialContext, transport.Proxy = dial, nil
	}
	found := &chain{sources: sources}
	client, err := minio.New(u.Host, &minio.Options{
		Secure: u.Scheme == "https", Region: os.Getenv("AWS_REGION"), Transport: transport,
		Creds: credentials.New(found), BucketLookup: lookup,
	})
	if err != nil {
		return nil, err
	}
	return &S3{client: client, bucket: bucket, prefix: prefix, credentials: found}, nil
}

// Put stores the size bytes that write writes, whole or not at all. It holds one part of
// 16 MiB in memory; the server checks each part against its MD5.
func (s *S3) Put(ctx context.Context, name string, size int64, write func(io.Writer) error) error {
	r, w := io.Pipe()
	var writer sync.WaitGroup
	writer.Go(func() { w.CloseWithError(write(w)) })
	defer writer.Wait()
	defer r.Close()
	_, err := s.client.PutObject(ctx, s.bucket, s.prefix+name, r, size, minio.PutObjectOptions{SendContentMd5: true})
	return s.credentials.explain(err)
}

// List returns the names of the objects directly under the prefix.
func (s *S3) List(ctx context.Context) ([]string, error) {
	var names []string
	for object := range s.client.ListObjectsIter(ctx, s.bucket, minio.ListObjectsOptions{Prefix: s.prefix}) {
		if object.Err != nil {
			return nil, s.credentials.explain(object.Err)
		}
		names = append(names, strings.TrimPrefix(object.Key, s.prefix))
	}
	return names, ctx.Err()
}

// Delete removes an object.
func (s *S3) Delete(ctx context.Context, name string) error {
	return s.credentials.explain(s.client.RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{}))
}
