package target

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// listWith lists a bucket of a server that wants a signature, unless the bucket is public. Every host
// name leads to that server. seen is the host and path of the last request.
func listWith(t *testing.T, bucket, addressing string) (seen string, err error) {
	t.Setenv("AWS_REGION", "here")
	requests := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests <- r.Host + r.URL.Path
		if r.Header.Get("Authorization") == "" && bucket != "public" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		io.WriteString(w, "<ListBucketResult></ListBucketResult>")
	}))
	defer server.Close()
	s3, err := newS3("http://s3.example/"+bucket, addressing, []source{
		{"variables", &credentials.EnvAWS{}}, {"file", &credentials.FileAWSCredentials{Filename: t.TempDir() + "/none"}},
	}, func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	})
	if err != nil {
		return "", err
	}
	_, err = s3.List(t.Context())
	return <-requests, err
}

func TestS3_SaysWhyItFoundNoCredentialsAndStillUsesAPublicBucket(t *testing.T) {
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"} {
		t.Setenv(name, "")
	}
	_, err := listWith(t, "private", "")
	if err == nil || !strings.Contains(err.Error(), "no credentials were found; variables: not set; file: ") {
		t.Errorf("a private bucket: %v", err)
	}
	if _, err := listWith(t, "public", ""); err != nil {
		t.Errorf("a public bucket: %v", err)
	}
}

func TestS3_PutsTheBucketWhereTheAddressingSays(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	for addressing, want := range map[string]string{"": "s3.example/private/", "path": "s3.example/private/", "virtual-host": "private.s3.example/"} {
		if seen, err := listWith(t, "private", addressing); seen != want || err != nil {
			t.Errorf("%q: the request went to %q, %v; want %q", addressing, seen, err, want)
		}
	}
	if _, err := listWith(t, "private", "dns"); err == nil || !strings.Contains(err.Error(), "virtual-host") {
		t.Errorf("an unknown addressing: %v", err)
	}
}
