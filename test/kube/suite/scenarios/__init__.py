"""The scenarios by name. The longest come first, so that the parallel jobs end at about the same time."""

from . import pods, spring, upgrades, volumes

SCENARIOS = {
    "replace-pods": pods.replace,
    "upgrade-reuse": upgrades.with_reused_values,
    "upgrade-file": upgrades.with_values_file,
    "lose-pods": pods.lose,
    "spring": spring.roll_out,
    "recover": volumes.recover,
}
