import re
from pathlib import Path

from release import UPGRADE

SELF_SIGN = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=rollcall"
PEER_TLS = "--set peerIssuer.name=ca"


def between_peers(trial):
    """Sets peerIssuer carelessly, forces it and undoes it, and then takes the pause that the chart asks for."""
    release, terminal = trial.release, trial.terminal
    terminal.run(f"kubectl apply -f {Path(__file__).resolve().with_name('certificate-crd.yaml')}")
    terminal.run(f"{SELF_SIGN} -addext 'subjectAltName=DNS:*.rollcall-peers' -out tls.crt -keyout tls.key")
    terminal.run("kubectl create secret generic rollcall-peers --from-file=tls.crt,tls.key,ca.crt=tls.crt")
    trial.begin()

    with trial.step("set peerIssuer"), release.untouched("rollcall-0", "rollcall-1", "rollcall-2"):
        confirmation, _ = read_refusal(terminal)

    with trial.step("confirm it, and skip the other steps"), release.untouched("rollcall-0", "rollcall-1"):
        release.upgrade_until_replaced(f"{PEER_TLS} {confirmation}", "rollcall-2")
        release.require_halt_at("rollcall-2")

    with trial.step("undo it"), release.untouched("rollcall-0", "rollcall-1"):
        release.upgrade("--set peerIssuer.name=")
        release.await_voters(3)

    with trial.step("turn on peer TLS with its pause", outage=True):
        confirmation, restart = read_refusal(terminal)
        release.upgrade_until_replaced(f"{PEER_TLS} {confirmation}", "rollcall-2")
        terminal.run(restart)
        release.await_rollout()
        release.await_voters(3)


def read_refusal(terminal):
    """Returns the option that confirms the upgrade, and the command that must follow it."""
    refusal = terminal.refused(f"{UPGRADE} {PEER_TLS}", "needs a pause", "skipUpgradeCheck=", "delete pod")
    return re.search(r"--set skipUpgradeCheck=\d+", refusal)[0], re.search(r"kubectl .* delete pod .*", refusal)[0]


def for_clients(trial):
    """Follows the README to turn on TLS for clients."""
    terminal = trial.terminal
    trial.begin()
    with trial.step("turn on TLS for clients"):
        terminal.run(f"{SELF_SIGN} -addext subjectAltName=DNS:rollcall -out clients.pem -keyout clients-key.pem")
        terminal.run("cp clients.pem ca.pem")  # it is self-signed
        terminal.run(terminal.documented("clientTLSSecret=rollcall-clients"))
        trial.release.await_rollout()
        for port in (8848, 9848):
            terminal.run(f"openssl s_client -connect rollcall.{trial.name}:{port} -alpn h2,http/1.1 -CAfile clients.pem -verify_return_error")
