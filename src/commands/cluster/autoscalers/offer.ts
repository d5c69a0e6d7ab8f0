// Offers `autoscale` on the card of a `scale` that an autoscaler would override.

import { typedName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { readBounds, scales } from "../../../kubernetes/autoscalers/bounds.ts";
import type { Workload } from "../../../kubernetes/live/neighbours.ts";

/** More pods need a higher minimum. Fewer need a lower minimum, or else a lower maximum. An HPA leaves 0 alone. */
export function offerAutoscale(
  { ref, neighbours }: Workload,
  { from, to }: { readonly from: number; readonly to: number },
): Pick<Draft, "offer" | "highlights"> {
  const hpa = neighbours.autoscalers.find((autoscaler) => scales(autoscaler, ref));
  if (hpa === undefined || to === 0) return {};
  const { min, max } = readBounds(hpa);
  const isMinimum = to > from || to < min;
  if (to === (isMinimum ? min : max)) return {};
  const flags = isMinimum ? `--min ${to}${to > max ? ` --max ${to}` : ""}` : `--max ${to}`;
  const command = `autoscale ${typedName(ref)} ${flags}`;
  return {
    offer: { label: `Set the autoscaler's ${isMinimum ? "minimum" : "maximum"} to ${to}`, command },
    highlights: [`To change its autoscaler instead: \`/ops ${command}\``],
  };
}
