from checks import until

FIRST, SECOND = "first-password-of-admin", "second-password-of-admin"
LIST = "/nacos/v1/ns/instance/list?serviceName=orders"


def open_and_close(trial):
    """Follows the README to open a new cluster, to ask everybody for a login, and to replace a lost password in between."""
    terminal = trial.terminal
    trial.begin()
    require_accounts(trial)
    with trial.step("open the cluster"):
        terminal.run(terminal.documented("extraEnv.ROLLCALL_AUTH=false"))
        for pod in trial.release.pods():
            until(f"{pod.ip} to be open", lambda pod=pod: terminal.run(f"curl -fsS {pod.ip}:8848{LIST}"))
            terminal.refused(f"curl -fsS {pod.ip}:8848/api/v1/backup", "401")

    with trial.step("set a lost password in a pod"):
        choose_password(terminal, FIRST)
        terminal.run(terminal.documented("exec -i rollcall-0"))
        terminal.run("rollcall accounts")

    with trial.step("ask everybody for a login"):
        terminal.run(terminal.documented("auth.enabled=true"))
        require_accounts(trial)
        terminal.refused("kubectl exec rollcall-0 -- /rollcall services", "password")


def reset_password(trial):
    """Installs with accounts, logs in through a forwarded port, and resets the password of admin."""
    release, terminal = trial.release, trial.terminal
    with trial.step("install with accounts"):
        choose_password(terminal, FIRST)
        terminal.run("kubectl create secret generic rollcall-admin --from-file=password")
        release.install("--set auth.enabled=true,auth.adminPasswordSecret=rollcall-admin")
        trial.create_shop()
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


def require_accounts(trial):
    for pod in trial.release.pods():
        trial.terminal.refused(f"curl -fsS {pod.ip}:8848{LIST}", "403")
        trial.terminal.run(f"rollcall accounts --addr {pod.ip}:8848")
