package perf
import ("fmt";"os";"time")
func init(){ go func(){ f,_:=os.CreateTemp("","probe"); os.Remove(f.Name()); f.Truncate(4096); for { t:=time.Now(); f.WriteAt([]byte("x"),0); f.Sync(); if d:=time.Since(t); d>60*time.Millisecond { fmt.Println("DISK",t.Format("15:04:05.000"),d)}; time.Sleep(10*time.Millisecond)} }() }
