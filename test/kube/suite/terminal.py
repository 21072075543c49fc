"""The operator's shell for one Kubernetes namespace."""

import os
import re
import shutil
import subprocess
import textwrap
import time

from checks import Failure, require


class Terminal:
    """Has kubectl, helm and rollcall, and deploy/ in its folder. Logs each command with its output."""

    def __init__(self, namespace, work):
        self.home, self.logs = work / "homes" / namespace, work / "logs" / namespace
        self.home.mkdir(parents=True)
        self.logs.mkdir(parents=True)
        (self.home / "deploy").symlink_to(work / "deploy")
        self.env = {
            "HOME": str(self.home),
            "PATH": f"{work}/bin:{os.environ['PATH']}",
            "KUBECONFIG": shutil.copy(os.environ["KUBECONFIG"], self.home),
        }
        self._started = []
        self.run(f"kubectl config set-context --current --namespace {namespace}")

    def attempt(self, script):
        began = time.strftime("%T")
        result = subprocess.run(
            ["timeout", "600", "bash", "-euo", "pipefail", "-c", script],
            cwd=self.home, env=self.env, stdin=subprocess.DEVNULL, capture_output=True, text=True,
        )
        with open(self.logs / "terminal.log", "a") as log:
            log.write(f"{began} $ {script}\n{result.stdout}{result.stderr}\n")
        return result

    def run(self, script):
        result = self.attempt(script)
        require(result.returncode == 0, f"`{script}` exited with {result.returncode}: {result.stdout[-1000:]}{result.stderr}")
        return result.stdout.strip()

    def refused(self, script, *advice):
        """Requires that the script fails and prints each piece of advice. Returns what it printed."""
        result = self.attempt(script)
        output = result.stdout + result.stderr
        require(result.returncode != 0, f"`{script}` succeeded: {output}")
        for text in advice:
            require(text in output, f"`{script}` did not say {text!r}: {output}")
        return output

    def documented(self, text):
        """Returns the first block of commands in the chart's README that holds the text."""
        readme = (self.home / "deploy/kubernetes/README.md").read_text()
        for block in map(textwrap.dedent, re.findall(r"```sh\n(.*?)```", readme, re.DOTALL)):
            if text in block:
                return block.strip()
        raise Failure(f"the chart's README has no commands with {text!r}")

    def start(self, name, command):
        """Runs a command until close, with its output in the log of that name."""
        with open(self.logs / f"{name}.log", "w") as log:
            process = subprocess.Popen(
                ["bash", "-c", f"exec {command}"], cwd=self.home, env=self.env, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self._started.append(process)
        return process

    def close(self):
        for process in self._started:
            process.kill()
            process.wait()
