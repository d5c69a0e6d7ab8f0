// Lists how full each volume and quota is, and when it runs out.

import { mapAt, textAt } from "../../core/json/json.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { QuotaTrend, VolumeTrend } from "../../core/ports/trends.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { parseBytes, parseQuantity } from "../../kubernetes/quantity.ts";
import { shortName } from "../checks/findings/fixes.ts";
import { type Forecast, forecast } from "./forecast.ts";

/** A volume, or one resource of a quota. */
export interface Consumption {
  readonly ref: ObjectRef;
  /** null for a volume. */
  readonly resource: string | null;
  /** The share that is in use, from 0 to 1. */
  readonly share: number;
  readonly forecast: Forecast;
  /** For a volume that `expand` could help: a size that lasts. */
  readonly expandTo?: string;
}

const soonMs = 30 * dayMs;
const nearlyFull = 0.9;
const gibibyte = 2 ** 30;

export const timeLeft = ({ forecast }: Consumption): number =>
  forecast.kind === "runs-out" ? forecast.inMs : forecast.kind === "used-up" ? 0 : Number.MAX_SAFE_INTEGER;

export const isUrgent = (item: Consumption): boolean => timeLeft(item) <= soonMs || item.share >= nearlyFull;

/** Only claims that the person could list are matched, so Prometheus shows them nothing else. */
export function measureVolumes(claims: readonly Live[], trends: readonly VolumeTrend[]): readonly Consumption[] {
  const byName = new Map(trends.map((trend) => [shortName(trend), trend]));
  return claims.flatMap(({ ref, object }): readonly Consumption[] => {
    const trend = byName.get(shortName(ref));
    const used = trend?.samples.at(-1)?.[1];
    if (trend === undefined || used === undefined || used + trend.available <= 0) return [];
    const [size, usable] = [parseBytes(textAt(object, "status", "capacity", "storage")), used + trend.available];
    const expected = forecast(trend.samples, trend.available);
    const growth = expected.kind === "runs-out" ? expected.perMs * 3 * soonMs : 0;
    // A volume never shrinks again, so one tap at most doubles it.
    const wanted = Math.min(2 * size, Math.max(1.5 * size, used + growth));
    // NFS and host paths report the file system that they share with others.
    const isOwnFileSystem = usable <= 1.1 * size;
    const isExpanding = parseBytes(textAt(object, "spec", "resources", "requests", "storage")) > size;
    const offer = isOwnFileSystem && !isExpanding && { expandTo: `${Math.ceil(wanted / gibibyte)}Gi` };
    return [{ ref, resource: null, share: used / usable, forecast: expected, ...offer }];
  });
}

/** The cluster says what is used now; the history only gives the growth. */
export function measureQuotas(quotas: readonly Live[], trends: readonly QuotaTrend[]): readonly Consumption[] {
  const byName = new Map(trends.map((trend) => [`${shortName(trend)} ${trend.resource}`, trend.samples]));
  return quotas.flatMap(({ ref, object }) =>
    Object.keys(mapAt(object, "status", "hard")).flatMap((resource) => {
      const [hard = 0, used = 0] = ["hard", "used"].map(
        (key) => parseQuantity(textAt(object, "status", key, resource)) ?? 0,
      );
      // A limit of 0 forbids a thing on purpose.
      if (hard === 0) return [];
      const samples = byName.get(`${shortName(ref)} ${resource}`) ?? [];
      return { ref, resource, share: used / hard, forecast: forecast(samples, hard - used) };
    }),
  );
}
