// Defines the `helm` section: how commands change what a Helm release owns.
import * as s from "../../core/config/settings.ts";

export const helm = s.object("For workloads that a Helm release owns.", [], {
  upgradeByDefault: s.flag(
    "Each command that takes `--via`, such as `set image`, `scale` or `patch`, upgrades the release as with `--via helm`. It does not change runbooks and schedules.",
    { default: false },
  ),
});
