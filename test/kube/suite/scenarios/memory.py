import json
import secrets

from checks import require, until

STATE_BYTES, CONFIG_BYTES = 117 << 20, 512 << 10


def lower_limit(trial):
    """Sets a memory limit that is too small for the state, and undoes that."""
    release, terminal = trial.release, trial.terminal
    trial.begin()
    with trial.step("fill the state") as figures:
        for number in range(STATE_BYTES // CONFIG_BYTES):
            trial.writer.publish(f"ballast-{number}", secrets.token_hex(CONFIG_BYTES // 2))
        before = budget(terminal)
        figures.append(f"{before['usedBytes'] >> 20} of {before['budgetBytes'] >> 20} MiB")

    # With the first limit the process can hold the state. With the second the kernel may kill it, and doctor cannot ask it.
    for limit, diagnosis in (("256Mi", "does not fit"), ("128Mi", "rollcall-2")):
        with trial.step(f"lower the limit to {limit}") as figures, release.untouched("rollcall-0", "rollcall-1"):
            notes = release.upgrade_until_replaced(f"--set resources.limits.memory={limit}", "rollcall-2")
            require("lowers the memory limit" in notes, notes)
            release.require_halt_at("rollcall-2")
            until("its log to name the cause", lambda: terminal.run("kubectl logs rollcall-2 | grep -E 'does not fit|raise its memory limit'"), seconds=60)
            terminal.refused("rollcall doctor", diagnosis)
            require(budget(terminal)["budgetBytes"] == before["budgetBytes"], "the cluster's budget has changed")
            figures.append(f"{release.pod('rollcall-2').restarts} restarts of rollcall-2")

        with trial.step("undo it"), release.untouched("rollcall-0", "rollcall-1"):
            release.upgrade("--set resources.limits.memory=512Mi")
            release.await_voters(3)


def budget(terminal):
    return json.loads(terminal.run("rollcall quotas budget -o json"))
