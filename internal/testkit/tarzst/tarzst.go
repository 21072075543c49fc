// Package tarzst keeps a tree of test files in one compressed archive.
package tarzst

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
)

// Pack writes the files of a tree without their owners and times. Nodes hold nearly equal files, which tar
// lets the compression find, and zip would not.
func Pack(path string, tree fs.FS) error {
	var plain bytes.Buffer
	archive := tar.NewWriter(&plain)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		err = archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(data))})
		if err != nil {
			return err
		}
		_, err = archive.Write(data)
		return err
	})
	err = errors.Join(err, archive.Close())
	if err != nil {
		return err
	}
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return err
	}
	return os.WriteFile(path, encoder.EncodeAll(plain.Bytes(), nil), 0o644)
}

// Unpack reads what Pack has written into memory.
func Unpack(path string) (fs.FS, error) {
	packed, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	decoder, err := zstd.NewReader(bytes.NewReader(packed), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	defer decoder.Close()
	archive := tar.NewReader(decoder)
	tree := fstest.MapFS{}
	for {
		header, err := archive.Next()
		if err == io.EOF {
			return tree, nil
		}
		if err != nil {
			return nil, err
		}
		data := make([]byte, header.Size)
		_, err = io.ReadFull(archive, data)
		if err != nil {
			return nil, err
		}
		tree[header.Name] = &fstest.MapFile{Data: data}
	}
}
