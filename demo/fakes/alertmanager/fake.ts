// A fake Alertmanager with sample alerts. It validates matchers and stores silences as the real one does.
import { createHash, randomUUID } from "node:crypto";
import { type Json, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";

interface Matcher {
  readonly name: string;
  readonly value: string;
  readonly isRegex: boolean;
  readonly isEqual: boolean;
}

interface Silence {
  readonly id: string;
  readonly matchers: readonly Matcher[];
  readonly startsAt: string;
  endsAt: string;
  readonly createdBy: string;
  readonly comment: string;
}

const shop = { namespace: "shop" };
/** What kube-prometheus-stack adds to every alert on a kubelet's metrics. */
const kubelet = {
  job: "kubelet",
  service: "kube-prometheus-stack-kubelet",
  endpoint: "https-metrics",
  metrics_path: "/metrics",
  instance: "10.0.1.12:10250",
  node: "node-2",
  prometheus: "monitoring/kube-prometheus-stack-prometheus",
};
const requests = (more = "") => `sum(rate(http_requests_total{namespace="shop",service="checkout"${more}}[5m]))`;
interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  readonly minutes: number;
  readonly inhibitedBy: readonly string[];
  readonly rule?: string;
  /** Set for an alert that was posted. */
  readonly startsAt?: string;
}
const samples: readonly Sample[] = [
  {
    labels: { ...shop, alertname: "HighErrorRate", severity: "critical", service: "checkout" },
    summary: "31% of requests fail",
    minutes: 9,
    inhibitedBy: [],
    rule: `${requests(',code=~"5.."')} / ${requests()} > 0.05`,
  },
  {
    labels: { ...shop, alertname: "SlowRequests", severity: "warning", service: "checkout" },
    summary: "requests take 4 s",
    minutes: 12,
    inhibitedBy: ["7d2d332feada5c59"],
  },
  {
    labels: {
      ...kubelet,
      ...shop,
      alertname: "DiskFilling",
      severity: "warning",
      persistentvolumeclaim: "search-data",
    },
    summary: "full in about 20 h",
    minutes: 150,
    inhibitedBy: [],
  },
  {
    labels: { ...shop, alertname: "CertificateExpiry", severity: "warning", service: "payments" },
    summary: "ends in 13 days",
    minutes: 600,
    inhibitedBy: [],
  },
  {
    labels: { alertname: "Watchdog", severity: "none", prometheus: kubelet.prometheus },
    summary: "It always fires, to show that alerting works.",
    minutes: 20_000,
    inhibitedBy: [],
  },
];

const equals = (name: string, value: string): Matcher => ({ name, value, isRegex: false, isEqual: true });

interface State {
  readonly silences: Map<string, Silence>;
  /** By fingerprint. */
  readonly posted: Map<string, Sample>;
  readonly alerts: readonly Sample[];
  readonly uptime: string;
}

export function fakeAlertmanager(alerts = samples): FakeSystem<{ readonly longestSilenceMs: number }> {
  const renewed: Silence = {
    id: "5a1e0c3d-4f0b-4a53-9d3c-2b8f1a6f7e10",
    matchers: [equals("alertname", "CertificateExpiry")],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 300 * minuteMs).toISOString(),
    createdBy: "finn",
    comment: "is renewed tonight",
  };
  const silences = new Map([[renewed.id, renewed]]);
  const state: State = { alerts, silences, posted: new Map(), uptime: new Date().toISOString() };
  return { settings: { longestSilenceMs: 1_440 * minuteMs }, answer: (call) => answer(call, state) };
}

function answer(
  { method, path, query, headers, body, trouble, nowMs = Date.now() }: FakeSystemCall,
  { alerts, silences, posted, uptime }: State,
): FakeSystemAnswer {
  const id = /^\/api\/v2\/silence\/([^/]+)$/.exec(path)?.[1];
  if (id !== undefined && method === "DELETE") return expire(silences.get(id), nowMs);
  if (path === "/api/v2/silences" && method === "GET")
    return { status: 200, body: [...silences.values()].map((one) => shown(one, nowMs)) };
  if (method === "POST" && headers["content-type"] !== "application/json")
    return { status: 415, body: { code: 415, message: "unsupported media type" } };
  if (path === "/api/v2/silences" && method === "POST") return add(body as Json, silences);
  if (path === "/api/v2/status") return { status: 200, body: { uptime } };
  if (path !== "/api/v2/alerts") return { status: 404, body: "404 page not found" };
  if (method === "POST") return post(body as Json, posted);
  const matchers: Matcher[] = [];
  for (const text of query.getAll("filter")) {
    const matcher = matcherIn(text);
    if (typeof matcher === "string") return { status: 400, body: matcher };
    matchers.push(matcher);
  }
  const active = [...silences.values()].filter((silence) => stateOf(silence, nowMs) === "active");
  const found = [...alertsIn(alerts, trouble), ...posted.values()].filter(({ labels }) => fitsAll(labels, matchers));
  return { status: 200, body: found.map((alert) => alertJson(alert, active)) };
}

/** The alerts of checkout start a few minutes after its outage began, and end with it. */
function alertsIn(alerts: readonly Sample[], trouble: FakeSystemCall["trouble"]): readonly Sample[] {
  if (trouble === undefined) return alerts;
  const minutes = Math.max(0, Math.floor((Date.now() - trouble.fromMs) / minuteMs) - 6);
  return alerts.flatMap((one) => {
    if (!("service" in one.labels) || one.labels.service !== "checkout") return [one];
    return trouble.untilMs === null ? [{ ...one, minutes }] : [];
  });
}

/** As Prometheus sends them: one whose end has come is no longer listed. */
function post(body: Json, posted: State["posted"]): FakeSystemAnswer {
  for (const one of listAt(body)) {
    const labels = Object.fromEntries(
      Object.keys(mapAt(one, "labels")).map((name) => [name, textAt(one, "labels", name)]),
    );
    const [summary, startsAt] = [textAt(one, "annotations", "summary"), textAt(one, "startsAt")];
    if (Date.parse(textAt(one, "endsAt")) <= Date.now()) posted.delete(fingerprintOf(labels));
    else
      posted.set(fingerprintOf(labels), {
        labels,
        summary,
        minutes: 0,
        inhibitedBy: [],
        ...(startsAt && { startsAt }),
      });
  }
  return { status: 200 };
}

const fingerprintOf = (labels: Sample["labels"]): string =>
  createHash("sha256")
    .update(JSON.stringify(Object.entries(labels).sort()))
    .digest("hex")
    .slice(0, 16);

function expire(silence: Silence | undefined, nowMs: number): FakeSystemAnswer {
  if (silence === undefined) return { status: 500, body: "silence not found" };
  silence.endsAt = new Date(nowMs).toISOString();
  return { status: 200 };
}

function add(body: Json, silences: Map<string, Silence>): FakeSystemAnswer {
  const matchers = listAt(body, "matchers").map((one) => mapAt(one) as unknown as Matcher);
  const wrong = matchers.map(wrongPattern).find((why) => why !== null);
  if (wrong !== undefined) return { status: 400, body: `silence invalid: invalid label matcher 0: ${wrong}` };
  if (matchers.every(({ value }) => value === ""))
    return { status: 400, body: "silence invalid: at least one matcher must not match the empty string" };
  const [startsAt, endsAt] = [textAt(body, "startsAt"), textAt(body, "endsAt")];
  if (Date.parse(endsAt) <= Date.parse(startsAt))
    return { status: 400, body: "Failed to create silence: start time must be before end time" };
  const id = randomUUID();
  const [createdBy, comment] = [textAt(body, "createdBy"), textAt(body, "comment")];
  silences.set(id, { id, matchers, startsAt, endsAt, createdBy, comment });
  return { status: 200, body: { silenceID: id } };
}

function stateOf({ startsAt, endsAt }: Silence, nowMs: number): string {
  if (Date.parse(endsAt) <= nowMs) return "expired";
  return Date.parse(startsAt) > nowMs ? "pending" : "active";
}

const shown = (silence: Silence, nowMs: number) => ({ ...silence, status: { state: stateOf(silence, nowMs) } });

function matcherIn(text: string): Matcher | string {
  const [, name, how = "", value = ""] = /^(\w+)(=~|!~|!=|=)"(.*)"$/s.exec(text) ?? [];
  if (name === undefined) return `bad matcher format: ${text}`;
  const matcher = {
    name,
    value: value.replaceAll(/\\(["\\])/g, "$1"),
    isRegex: how.endsWith("~"),
    isEqual: how.startsWith("="),
  };
  return wrongPattern(matcher) ?? matcher;
}

/** Detects the most common mistake, with Alertmanager's error message. */
function wrongPattern({ value, isRegex }: Matcher): string | null {
  const isOpen = isRegex && value.split("(").length > value.split(")").length;
  return isOpen ? `error parsing regexp: missing closing ): \`^(?:${value})$\`` : null;
}

function fitsAll(labels: Readonly<Record<string, string>>, matchers: readonly Matcher[]): boolean {
  return matchers.every(({ name, value, isRegex, isEqual }) => {
    const given = labels[name] ?? "";
    // Alternatives are enough here, and no pattern of a person reaches the native engine.
    return isEqual === (isRegex ? value.split("|").some((one) => isLike(given, one)) : given === value);
  });
}

function isLike(given: string, pattern: string): boolean {
  return pattern.endsWith(".*") ? given.startsWith(pattern.slice(0, -2)) : given === pattern;
}

function alertJson(sample: Sample, active: readonly Silence[]) {
  const { labels, summary, minutes, inhibitedBy, rule = "" } = sample;
  const silencedBy = active.filter(({ matchers }) => fitsAll(labels, matchers)).map(({ id }) => id);
  const state = silencedBy.length + inhibitedBy.length > 0 ? "suppressed" : "active";
  const startsAt = sample.startsAt ?? new Date(Date.now() - minutes * minuteMs).toISOString();
  const annotations = { summary, runbook_url: `https://runbooks.acme.example/${labels.alertname}` };
  const generatorURL = `http://prometheus:9090/graph?${new URLSearchParams({ "g0.expr": rule })}`;
  return {
    fingerprint: fingerprintOf(labels),
    labels,
    annotations,
    generatorURL,
    startsAt,
    status: { state, silencedBy, inhibitedBy },
  };
}
