// Serves `POST /alertmanager`, the webhook that receives the alerts of Alertmanager and Grafana.
// Alertmanager retries a delivery after a 5xx, and gives it up after a 4xx.

import { createHash, timingSafeEqual } from "node:crypto";
import { parseFiredAlert } from "../../core/alerts/fired-alert.ts";
import { mapInSlices } from "../../core/async/event-loop.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import type { Route } from "../../core/http/route.ts";
import { plainResponse } from "../../core/http/route.ts";
import { digestOfText } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { at, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { jsonLimits } from "../../core/json/read-json.ts";
import { readLargeJson } from "../../core/json/read-large-json.ts";
import type { SentAlert } from "../../core/records/alert.ts";

export interface AlertWebhook {
  /** Returns null if the webhook is off. */
  token(): string | null;
  /** The servers that an alert may come from. */
  senders(): readonly ClusterScope[];
  /** The alerts are stored when this resolves. */
  take(alerts: readonly SentAlert[]): Promise<void>;
}

const maxAlerts = 20_000;
const maxLabels = 1_000;

export function alertRoute({ token, senders, take }: AlertWebhook): Route {
  const hash = (text: string) => createHash("sha256").update(text).digest();
  return {
    method: "POST",
    path: "/alertmanager",
    maxBodyBytes: 32 * 1024 * 1024,
    refuses(headers) {
      const expected = token();
      if (expected === null)
        return plainResponse(404, "the webhook is off: see incidents.alerts in the configuration\n");
      const given = /^Bearer +(.+)$/i.exec(headers.get("authorization") ?? "")?.[1] ?? "";
      return timingSafeEqual(hash(given), hash(expected))
        ? null
        : plainResponse(401, "the bearer token is missing or wrong\n");
    },
    async answer({ body }) {
      const alerts = await readDelivery(body, senders());
      if (typeof alerts === "string") return plainResponse(400, `${alerts}\n`);
      await take(alerts);
      return plainResponse(200, "ok\n");
    },
  };
}

/**
 * Returns the alerts, or what is wrong with the body. Source: prometheus.io/docs/alerting/latest/configuration,
 * webhook_config.
 */
export async function readDelivery(
  body: string,
  senders: readonly ClusterScope[],
): Promise<readonly SentAlert[] | string> {
  const json = await readLargeJson(body.trim(), jsonLimits.alerts);
  if (json.kind !== "json") return `the body ${json.problem}`;
  const delivery = json.value;
  if (!Array.isArray(at(delivery, "alerts"))) return "the body has no list “alerts”";
  const all = listAt(delivery, "alerts");
  if (all.length > maxAlerts) return `the body has ${all.length} alerts, and the limit is ${maxAlerts}: set max_alerts`;
  const parsedAlerts = await mapInSlices(all, (alert) => readAlert(alert, senders));
  const invalidAt = parsedAlerts.findIndex((result) => typeof result === "string");
  const group = {
    key: digestOfText(textAt(delivery, "groupKey")),
    isTruncated: numberAt(delivery, 0, "truncatedAlerts") > 0,
  };
  return invalidAt === -1
    ? (parsedAlerts as SentAlert[]).map((alert) => ({ ...alert, group }))
    : `alerts[${invalidAt}] ${parsedAlerts[invalidAt]}`;
}

function readAlert(alert: Json, senders: readonly ClusterScope[]): SentAlert | string {
  const status = textAt(alert, "status").toLowerCase();
  if (status !== "firing" && status !== "resolved") return "has no status “firing” or “resolved”";
  const startsAt = textAt(alert, "startsAt");
  const since = Date.parse(startsAt);
  if (Number.isNaN(since) || !/T.*(Z|[+-]\d\d:\d\d)$/i.test(startsAt))
    return "has no startsAt such as 2026-12-24T14:02:00Z";
  const oversized = ["labels", "annotations"].find((key) => Object.keys(mapAt(alert, key)).length > maxLabels);
  if (oversized !== undefined) return `has more than ${maxLabels} ${oversized}`;
  const readTextMap = (key: string) =>
    Object.fromEntries(Object.keys(mapAt(alert, key)).map((name) => [name, textAt(alert, key, name)]));
  const labels = readTextMap("labels");
  const given = textAt(alert, "fingerprint");
  // Alertmanager before 0.19 sends no fingerprint.
  const fingerprint = /^\w{1,64}$/.test(given) ? given : digestOfText(JSON.stringify(Object.entries(labels).sort()));
  return {
    key: `${fingerprint}@${since}`,
    isFiring: status === "firing",
    ...(labels.alertname === "TestAlert" && labels.instance === "Grafana" ? { isTest: true } : {}),
    alert: parseFiredAlert(
      {
        labels,
        annotations: readTextMap("annotations"),
        since,
        generatorUrl: textAt(alert, "generatorURL"),
        dashboardUrl: textAt(alert, "dashboardURL"),
        panelUrl: textAt(alert, "panelURL"),
      },
      senders,
    ),
  };
}
