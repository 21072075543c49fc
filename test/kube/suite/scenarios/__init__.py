"""The scenarios by name. The longest come first, so that the parallel jobs end at about the same time."""

from . import accounts, memory, pods, size, spring, tls, upgrades, volumes

SCENARIOS = {
    "accounts": accounts.open_and_close,
    "lose-pods": pods.lose,
    "replace-pods": pods.replace,
    "resize": size.grow_and_shrink,
    "peer-tls": tls.between_peers,
    "low-memory": memory.lower_limit,
    "upgrade-reuse": upgrades.with_reused_values,
    "upgrade-file": upgrades.with_values_file,
    "spring": spring.roll_out,
    "client-tls": tls.for_clients,
    "lost-password": accounts.reset_password,
    "stalled-rollout": upgrades.undo_stalled,
    "recover": volumes.recover,
}
