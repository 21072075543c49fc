# Prints what the failed tests, panics, crashes, races and builds said in the output of `go test`, with or without -v:
# the first and last 60 lines of each. Give the file twice: -v names a failure only after its output.
function flush(   i) {
  for (i = 1; i <= n; i++) {
    if (i <= 60 || i > n - 60) print substr(block[i], 1, 500)
    else if (i == 61) print "    ... " n - 120 " lines ..."
  }
  n = 0
}
NR == FNR { if (/^ *--- FAIL: /) failed[$3] = 1; next }
/^=== (RUN|CONT|NAME) / { flush(); show = ($3 in failed) }
/^ *--- (PASS|SKIP): |^(ok|\?) |^PASS/ { flush(); show = 0 }
/^ *--- FAIL: |^panic: |^fatal error: |^WARNING: DATA RACE|^goleak: |^# |^SIG[A-Z]+: |ThreadSanitizer|^signal: |^exit status / { flush(); show = 1 }
/^FAIL|^-test.shuffle / { flush(); show = 0; print }
show { block[++n] = $0 }
END { flush() }
