"""Runs scenarios side by side inside the node. test/kube/run builds what they need and starts this."""

import argparse
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from scenarios import SCENARIOS
from trial import Trial

parser = argparse.ArgumentParser(prog="test/kube/run")
parser.add_argument("--jobs", type=int, default=min(6, len(os.sched_getaffinity(0)) + 1))
parser.add_argument("--list", action="store_true")
parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
parser.add_argument("scenario", nargs="*")
options = parser.parse_args()
names = list(dict.fromkeys(options.scenario or SCENARIOS))
if options.jobs < 1:
    parser.error("--jobs must be at least 1")
for name in names:
    if name not in SCENARIOS:
        parser.error(f"no scenario {name}; there are {', '.join(SCENARIOS)}")

if options.list:
    for name in names:
        print(f"{name:16}{SCENARIOS[name].__doc__}")
    sys.exit()

start = time.monotonic()
with ThreadPoolExecutor(options.jobs) as pool:
    passed = {name: pool.submit(Trial(name, options.work).run, SCENARIOS[name]) for name in names}
failed = [name for name in names if not passed[name].result()]
print(f"{len(names) - len(failed)} of {len(names)} scenarios passed in {(time.monotonic() - start) / 60:.1f} min")
if failed:
    sys.exit("FAIL  " + " ".join(failed))
