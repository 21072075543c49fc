package perf

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var (
	soakFor   = flag.Duration("soak", time.Hour, "length of BenchmarkSoak")
	soakEvery = flag.Duration("sample-every", 30*time.Second, "time between the samples of BenchmarkSoak")
	soakPace  = flag.Float64("pace", 1, "factor on the rates of BenchmarkSoak, at most 20")
)

// soakSettings let a light load reach the bounds of the Raft log and of the audit log in minutes.
var soakSettings = []string{"--snapshot-entries=5000", "--trailing-logs=5000", "--audit-log-size=1", "--audit-log-keep=1"}

// BenchmarkSoak keeps a constant population under ever new names, and reports how each node grows over
// the second half of the run. It fails at its end if a call or a sample has failed.
func BenchmarkSoak(b *testing.B) {
	if *soakPace <= 0 || *soakPace > 20 || *soakEvery <= 0 || *soakFor < 4**soakEvery {
		b.Fatal("-pace must be above 0 and at most 20, and -soak at least four times a positive -sample-every")
	}
	f := startThree(b, soakSettings...)
	term, cpu := f.term(f.Nodes()), f.meterCPU(f.Nodes())
	load, stop := startChurn(f.Nodes(), *soakPace)
	defer stop()
	samples, missed := sampleSoak(f, load)

	fmt.Println("\nover the second half: mean, and slope per hour")
	for column, v := range vitals {
		fmt.Printf("%-15s", v.name)
		for _, n := range f.Nodes() {
			late := slices.DeleteFunc(slices.Clone(samples[n]), func(s vitalSample) bool { return s.at < *soakFor/2 })
			if len(late) >= 2 {
				mean, slope := trend(late, column)
				fmt.Printf("   %s %9.1f %+11.1f/h", n.ID, mean, slope)
			}
		}
		fmt.Println()
	}
	figure("lives that have ended", "%d", load.lives.Load())
	mustBeZero(b, "lives with a failed call", int(load.failed.Load()))
	mustBeZero(b, "failed samples", missed)
	figure("CPU", "%s", cpu())
	figure("new terms", "%d", f.term(f.Nodes())-term)
}

// sampleSoak prints each sample as it takes it.
func sampleSoak(f *clientFleet, load *churn) (samples map[*nodes.Node][]vitalSample, missed int) {
	fmt.Printf("\n%9s node", "time")
	for _, v := range vitals {
		fmt.Print("  ", v.name)
	}
	fmt.Println("  failed lives")
	samples = map[*nodes.Node][]vitalSample{}
	for began, due := time.Now(), *soakEvery; due <= *soakFor; due += *soakEvery {
		time.Sleep(time.Until(began.Add(due)))
		for _, n := range f.Nodes() {
			values, err := readVitals(n, f.profiler[n])
			at := time.Since(began)
			line := fmt.Sprintf("%9s %4s", at.Round(time.Second), n.ID)
			if err != nil {
				missed++
				fmt.Println(line, err)
				continue
			}
			samples[n] = append(samples[n], vitalSample{at, values})
			for column, v := range vitals {
				line += fmt.Sprintf("  %*.6g", len(v.name), float64(int(values[column]*100))/100)
			}
			fmt.Printf("%s  %12d\n", line, load.failed.Load())
		}
	}
	return samples, missed
}
