"""HTTP clients that never repeat a request, so that each failure shows."""

import base64
import http.client
import threading
import time
from contextlib import closing

from checks import Failure, require, until


def request(address, path, form=None, password=None):
    """Returns the body of a response with status 200. Each request has its own connection, which the Service routes anew."""
    headers = {"Content-Type": "application/x-www-form-urlencoded"}
    if password:
        headers["Authorization"] = "Basic " + base64.b64encode(f"shop:{password}".encode()).decode()
    stage = "connecting"
    try:
        with closing(http.client.HTTPConnection(address, timeout=10)) as connection:
            connection.connect()
            stage = "connected"
            connection.request("POST" if form else "GET", path, form, headers)
            response = connection.getresponse()
            body = response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"{error!r} while {stage}") from error
    require(response.status == 200, f"{response.status} {body.strip()[:200]}")
    return body


class Load:
    """Calls a function with 0, 1, 2... until stop, for an hour at most."""

    def __init__(self, call, per_second):
        self.succeeded = []
        self._seconds, self._failures = [], []
        self._lock, self._stopped = threading.Lock(), threading.Event()
        self._thread = threading.Thread(target=self._repeat, args=(call, per_second))
        self._thread.start()

    def _repeat(self, call, per_second):
        for number in range(3600 * per_second):
            began = time.monotonic()
            with self._lock:
                try:
                    call(number)
                    self.succeeded.append(number)
                except Failure as failure:
                    self._failures.append(f"{time.strftime('%T')} request {number}: {failure}")
                self._seconds.append(time.monotonic() - began)
            if self._stopped.wait(max(0.01, began + 1 / per_second - time.monotonic())):
                return

    def paused(self):
        """Returns a context in which no call runs."""
        return self._lock

    def await_successes(self, count):
        goal = len(self.succeeded) + count
        until(f"{count} more requests to succeed", lambda: len(self.succeeded) >= goal)

    def take(self):
        """Returns the figures and the failures since the last call, including those of a request that is under way."""
        with self._lock:
            seconds, failures = self._seconds, self._failures
            self._seconds, self._failures = [], []
        return f"{len(failures)} of {len(seconds)} failed, slowest {max(seconds, default=0):.1f} s", failures

    def stop(self):
        self._stopped.set()
        self._thread.join()


class Writer(Load):
    """Publishes a new configuration five times a second."""

    def __init__(self, address, password):
        self._address, self._password = address, password
        super().__init__(lambda number: self.publish(f"write-{number}", number), per_second=5)

    def publish(self, name, content):
        body = request(self._address, "/nacos/v1/cs/configs", f"group=kube&dataId={name}&content={content}", self._password)
        require(body == "true", body)

    def verify(self):
        for number in self.succeeded:
            try:
                content = request(self._address, f"/nacos/v1/cs/configs?group=kube&dataId=write-{number}", password=self._password)
            except Failure as failure:
                content = str(failure)
            require(content == str(number), f"the acknowledged write {number} reads as: {content}")
