"""How a scenario fails."""

import time


class Failure(Exception):
    pass


def require(condition, problem):
    if not condition:
        raise Failure(problem)


def until(what, probe, seconds=180):
    """Returns the first true result of probe. A probe that fails counts as false."""
    end, last = time.monotonic() + seconds, ""
    while time.monotonic() < end:
        try:
            result = probe()
            if result:
                return result
        except Failure as failure:
            last = f": {failure}"
        time.sleep(1)
    raise Failure(f"waited {seconds} s for {what}{last}")
