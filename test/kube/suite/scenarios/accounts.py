from checks import until
from trial import PASSWORD

FIRST, SECOND = "first-password-of-admin", "second-password-of-admin"


def turn_on(trial):
    """Follows the README to prepare accounts on a running cluster, and to turn them on."""
    terminal = trial.terminal
    trial.begin()
    with trial.step("prepare accounts"):
        choose_password(terminal, FIRST)
        terminal.run(terminal.documented("auth.adminPasswordSecret="))
        create_shop(terminal)
    trial.restart_applications()  # as the guide asks: a token from before the preparation is worthless
    with trial.step("turn on accounts"):
        terminal.run(terminal.documented("auth.enabled=true"))
        require_accounts(trial)


def reset_password(trial):
    """Installs with accounts, logs in through a forwarded port, and resets the password of admin."""
    release, terminal = trial.release, trial.terminal
    with trial.step("install with accounts"):
        choose_password(terminal, FIRST)
        terminal.run("kubectl create secret generic rollcall-admin --from-file=password")
        release.install("--set auth.enabled=true,auth.adminPasswordSecret=rollcall-admin")
        create_shop(terminal)
    trial.start_clients()

    with trial.step("use a forwarded port"):
        terminal.start("forward", "kubectl port-forward service/rollcall 8848")
        until("the console", lambda: terminal.run("curl -fsS localhost:8848/ui/"))
        terminal.run("HOME=$HOME/laptop; unset ROLLCALL_{ADDR,USER,PASSWORD}\n" + terminal.documented("rollcall login"))

    with trial.step("reset the password"), release.untouched("rollcall-0", "rollcall-1"):
        choose_password(terminal, SECOND)
        reset, back_to_normal = terminal.documented("auth.resetPassword=true").rsplit("\n", 1)
        terminal.run(reset)
        terminal.refused(f"curl -sS {release.pod('rollcall-2').ip}:8848/livez", "Failed to connect")
        terminal.run(back_to_normal)
        release.await_rollout()
        terminal.refused(f"ROLLCALL_PASSWORD={FIRST} rollcall accounts", "password")
        require_accounts(trial)


def choose_password(terminal, password):
    terminal.run(f"echo {password} >password")
    terminal.env.update(ROLLCALL_USER="admin", ROLLCALL_PASSWORD=password)


def create_shop(terminal):
    terminal.run(f"echo {PASSWORD} | rollcall accounts create shop")
    terminal.run("rollcall accounts bind shop shop; rollcall accounts grant shop 'public:*:*' rw")


def require_accounts(trial):
    for pod in trial.release.pods():
        trial.terminal.refused(f"curl -fsS {pod.ip}:8848/nacos/v1/ns/instance/list?serviceName=orders", "403")
        trial.terminal.run(f"rollcall accounts --addr {pod.ip}:8848")
