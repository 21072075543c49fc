package codec_test

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
)

func BenchmarkEncodeRegister(b *testing.B) {
	c := samples["register"]
	b.ReportAllocs()
	for b.Loop() {
		if _, err := codec.EncodeCommand(c); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkDecodeRegister(b *testing.B) {
	packed := encode(b, samples["register"])
	b.ReportAllocs()
	for b.Loop() {
		if _, err := codec.DecodeCommand(packed); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkPackEntry(b *testing.B) {
	commands := make([][]byte, 256)
	for i := range commands {
		commands[i] = encode(b, samples["register"])
	}
	b.ReportAllocs()
	for b.Loop() {
		codec.PackEntry("n1", 7, 1_800_000_000_000, commands)
	}
}
