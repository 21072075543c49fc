package perf

import (
	"flag"
	"fmt"
	"testing"
	"time"
)

var (
	soakFor   = flag.Duration("soak", time.Hour, "length of a soak")
	soakEvery = flag.Duration("sample-every", 30*time.Second, "time between the samples of a soak")
	soakPace  = flag.Float64("pace", 1, "factor on the rates of a soak, at most 20")
)

// soak churns all nodes, and returns the samples of the second half for those that are watched.
func soak(tb testing.TB, all, watched []churnNode, read func(churnNode) ([]float64, error)) (late map[churnNode][]vitalSample) {
	if *soakPace <= 0 || *soakPace > 20 || *soakEvery <= 0 || *soakFor < 4**soakEvery {
		tb.Fatal("-pace must be above 0 and at most 20, and -soak at least four times a positive -sample-every")
	}
	load, stop := startChurn(tb, all, *soakPace)
	defer stop()
	late, missed := sampleSoak(watched, load, read)

	fmt.Println("\nover the second half: mean, and slope per hour")
	for column, v := range vitals {
		fmt.Printf("%-15s", v.name)
		for _, n := range watched {
			if len(late[n]) >= 2 {
				mean, slope := trend(late[n], column)
				fmt.Printf("   %s %9.1f %+11.1f/h", n.id, mean, slope)
			}
		}
		fmt.Println()
	}
	figure("lives that have ended", "%d", load.lives.Load())
	if failed := load.failed.Load(); failed > 0 || missed > 0 {
		tb.Errorf("%d lives had a failed call, and %d samples failed", failed, missed)
	}
	return late
}

// sampleSoak prints each sample as it takes it.
func sampleSoak(watched []churnNode, load *churn, read func(churnNode) ([]float64, error)) (late map[churnNode][]vitalSample, missed int) {
	fmt.Printf("\n%9s node", "time")
	for _, v := range vitals {
		fmt.Print("  ", v.name)
	}
	fmt.Println("  failed lives")
	late = map[churnNode][]vitalSample{}
	for began, due := time.Now(), *soakEvery; due <= *soakFor; due += *soakEvery {
		time.Sleep(time.Until(began.Add(due)))
		for _, n := range watched {
			values, err := read(n)
			at := time.Since(began)
			line := fmt.Sprintf("%9s %4s", at.Round(time.Second), n.id)
			if err != nil {
				missed++
				fmt.Println(line, err)
				continue
			}
			if due >= *soakFor/2 {
				late[n] = append(late[n], vitalSample{at, values})
			}
			for column, v := range vitals {
				line += fmt.Sprintf("  %*.6g", len(v.name), float64(int(values[column]*100))/100)
			}
			fmt.Printf("%s  %12d\n", line, load.failed.Load())
		}
	}
	return late, missed
}
