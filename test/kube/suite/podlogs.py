"""Keeps the logs of pods, which the kubelet deletes with a pod."""

import contextlib
import threading
from pathlib import Path


class PodLogs:
    """Holds each log file of a namespace open, so that it can still be read after its deletion."""

    def __init__(self, namespace):
        self._namespace, self._files = namespace, {}
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._watch)
        self._thread.start()

    def _watch(self):
        while not self._stopped.wait(1):
            with contextlib.suppress(FileNotFoundError):
                for path in set(Path("/var/log/pods").glob(f"{self._namespace}_*/*/*.log")) - self._files.keys():
                    self._files[path] = path.open("rb")

    def close(self, folder):
        """Writes one file for all pods of the same name."""
        self._stopped.set()
        self._thread.join()
        for path, file in self._files.items():
            _, pod, _ = path.parents[1].name.split("_")
            with file, open(folder / f"{pod}.log", "ab") as copy:
                copy.write(file.read())
