import re

from checks import until
from trial import PASSWORD

FIRST, SECOND = "first-password-of-admin", "second-password-of-admin"


def turn_on(trial):
    """Prepares accounts on a running cluster, and then turns them on."""
    trial.begin()
    with trial.step("prepare accounts"):
        store_first_password(trial.terminal)
        trial.release.upgrade("--set auth.adminPasswordSecret=rollcall-admin")
        create_shop(trial.terminal)
    trial.restart_applications()  # as the README asks: a token from before the preparation is worthless
    with trial.step("turn on accounts"):
        trial.release.upgrade("--set auth.enabled=true")
        require_accounts(trial)


def reset_password(trial):
    """Installs with accounts, logs in through a forwarded port, and resets the password of admin."""
    release, terminal = trial.release, trial.terminal
    with trial.step("install with accounts"):
        store_first_password(terminal)
        release.install("--set auth.enabled=true,auth.adminPasswordSecret=rollcall-admin")
        create_shop(terminal)
    trial.start_clients()

    with trial.step("use a forwarded port"):
        terminal.start("forward", "kubectl port-forward service/rollcall :8848")
        address = until("the port", lambda: re.search(r"127\.0\.0\.1:\d+", (terminal.logs / "forward.log").read_text()))[0]
        terminal.run(f"curl -fsS {address}/ui/")
        terminal.run(
            f"HOME=$HOME/laptop; rollcall login rollcall --addr {address} --user admin; "
            "unset ROLLCALL_{ADDR,USER,PASSWORD}; rollcall members"
        )

    with trial.step("reset the password"), release.untouched("rollcall-0", "rollcall-1"):
        release.upgrade_until_replaced("--set auth.resetPassword=true", "rollcall-2")
        until("rollcall-2 to answer", lambda: terminal.attempt("kubectl exec rollcall-2 -- /rollcall services").returncode == 0)
        terminal.refused(f"curl -sS {release.pod('rollcall-2').ip}:8848/livez", "Failed to connect")
        terminal.run(f"echo {SECOND} | kubectl exec -i rollcall-2 -- /rollcall accounts password admin")
        release.upgrade("--set auth.resetPassword=false")
        terminal.refused("rollcall accounts", "password")
        terminal.env["ROLLCALL_PASSWORD"] = SECOND
        require_accounts(trial)


def store_first_password(terminal):
    terminal.run(f"kubectl create secret generic rollcall-admin --from-literal=password={FIRST}")
    terminal.env.update(ROLLCALL_USER="admin", ROLLCALL_PASSWORD=FIRST)


def create_shop(terminal):
    terminal.run(f"echo {PASSWORD} | rollcall accounts create shop")
    terminal.run("rollcall accounts bind shop shop; rollcall accounts grant shop 'public:*:*' rw")


def require_accounts(trial):
    for pod in trial.release.pods():
        trial.terminal.refused(f"curl -fsS {pod.ip}:8848/nacos/v1/ns/instance/list?serviceName=orders", "403")
        trial.terminal.run(f"rollcall accounts --addr {pod.ip}:8848")
