// Lists Alertmanager's firing alerts with the same keys that its webhook gives them.

import { firedAlert } from "../../core/alerts/fired-alert.ts";
import { mapInSlices } from "../../core/async/event-loop.ts";
import { defaultLabel } from "../../core/config/covered-clusters.ts";
import type { AlertSource } from "../../core/ports/signals.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Alertmanager } from "./port.ts";
import { namingLabels } from "./signals.ts";

export const alertSource = (port: Pick<Alertmanager, "alerts" | "startedAt" | "view">): AlertSource => ({
  startedAt: () => port.startedAt(),
  async firing(senders, name) {
    const found = await port.alerts(name === undefined ? [] : [{ name: "alertname", how: "=", value: name }]);
    if (isRefusal(found)) return found;
    return mapInSlices(found, (one) => ({
      key: `${one.fingerprint}@${one.since}`,
      isFiring: true,
      alert: firedAlert(one, senders),
    }));
  },
  async list() {
    const found = await port.alerts([]);
    if (isRefusal(found)) return found;
    const { scope } = port.view;
    return mapInSlices(found, (one) => ({
      key: `${one.fingerprint}@${one.since}`,
      alert: firedAlert(one, [scope]),
      state: one.state,
      namedBy: namingLabels(one.labels, scope.label ?? defaultLabel),
    }));
  },
});
