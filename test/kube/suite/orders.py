"""The service "orders": an instance of the Java SDK, one that beats over HTTP, and a Java subscriber."""

from checks import require, until

SDK_INSTANCE, BEATING_INSTANCE = "127.0.1.1", "127.0.1.2"
BOTH = {SDK_INSTANCE, BEATING_INSTANCE}


class Orders:
    def __init__(self, terminal, sdk, address, password):
        self._log = terminal.logs / "subscriber.log"
        self._beats = terminal.start("beats", f"env ROLLCALL_USER=shop ROLLCALL_PASSWORD={password} rollcall register orders {BEATING_INSTANCE}:80 --keep")
        self._java = terminal.start(
            "subscriber",
            "java -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Duser.home=$HOME -Djava.io.tmpdir=$HOME "
            "-Dorg.slf4j.simpleLogger.showDateTime=true -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS "
            f"-cp '{sdk}:{sdk}/*' Orders {address} {SDK_INSTANCE} {password} 2>>'{terminal.logs}/sdk.log'",
        )
        self._await_list(BOTH)
        self._judged = len(self._lists())

    def _lists(self):
        require(self._java.poll() is None, "the Java client has exited")
        return [set(line.split()[1:]) for line in self._log.read_text().splitlines() if line.startswith("holds")]

    def _await_list(self, instances):
        until(f"the subscriber to hold {sorted(instances)}", lambda: self._lists()[-1:] == [instances])

    def take_gaps(self):
        """Describes each list since the last call that lacked an instance."""
        lists = self._lists()[self._judged:]
        self._judged += len(lists)
        return [f"the subscriber held only {sorted(held)}" for held in lists if held != BOTH]

    def stop(self):
        """Ends one instance first. A subscriber that had lost its subscription would have shown no gap, and fails here."""
        gaps = self.take_gaps()
        require(not gaps, ", ".join(gaps))
        self._await_list(BOTH)
        self._beats.terminate()
        self._await_list({SDK_INSTANCE})
        self._java.terminate()
        self._java.wait()
