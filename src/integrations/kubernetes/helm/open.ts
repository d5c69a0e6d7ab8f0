// Implements the Helm port for one cluster and one caller.

import { yieldToEventLoop } from "../../../core/async/event-loop.ts";
import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import type { Helm, HelmRun, RenderedRelease, RevisionHead } from "../../../core/ports/helm.ts";
import {
  formatReleaseArgs,
  type ReleaseChange,
  type ReleaseName,
  revisionAfter,
  type SetValues,
} from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { mergedValues } from "../../../kubernetes/helm-values.ts";
import { redactObject, tagFields } from "../../../kubernetes/redact.ts";
import type { Api } from "../api.ts";
import { approvedWrites } from "./approved-writes.ts";
import { chartFiles } from "./chart.ts";
import { contentOf, summaryOf, type Unpacking } from "./content.ts";
import { integerArgs } from "./integers.ts";
import { findHelm, type HelmCall, runProgram } from "./program.ts";
import { errorReply, withProxy } from "./proxy.ts";
import { type ReleaseLocation, renderUpgrade, type Upgrade } from "./render-upgrade.ts";
import { historyOf, releasesIn, storedRelease } from "./stored.ts";

export interface HelmParts extends Unpacking {
  readonly reader: Api;
  /** With the role that an approval gives. */
  readonly writer: Api;
  readonly searchPath: string;
}

const renderWithinMs = 60_000;
/** Helm itself gives each hook five minutes. */
const runWithinMs = 20 * minuteMs;

export function openHelm(parts: HelmParts): Helm {
  const { reader, known, key } = parts;
  return {
    releases: (namespace) => releasesIn(reader, namespace),
    history: (release) => historyOf(reader, release),
    async summary(head) {
      const release = await storedRelease(reader, head);
      return isRefusal(release) ? release : summaryOf(release);
    },
    async content(head) {
      const release = await storedRelease(reader, head);
      return isRefusal(release) ? release : contentOf(release, parts);
    },
    show: (object) => known.hide(redactObject(object, key)),
    async showValues(values) {
      // Each of these steps walks all values.
      await yieldToEventLoop();
      const tagged = tagFields(values, key, "");
      await yieldToEventLoop();
      return known.hide(tagged);
    },
    checkProgram: () => (findHelm(parts.searchPath) === null ? noProgram() : null),
    render: (head, values) => render(parts, head, values),
    run: (change, how) => run(parts, change, how),
  };
}

function noProgram(): Refusal {
  return refuse(
    "no-such-system",
    "The bot can't change Helm releases: the helm program is not on its PATH.",
    "The bot's admin must install it: see docs/use/delivery/helm.md. Reading works without it: `/ops helm list`",
  );
}

async function render(parts: HelmParts, head: RevisionHead, values: SetValues): Promise<RenderedRelease | Refusal> {
  const release = await storedRelease(parts.reader, head);
  if (isRefusal(release)) return release;
  const place = { ...head, cluster: parts.reader.cluster };
  const rendered = await renderUpgrade(
    { place, release, dryRun: (upgrade) => dryRun(parts, place, upgrade), key: parts.key },
    values,
  );
  if (isRefusal(rendered)) return rendered;
  const content = await contentOf(rendered.release, parts);
  return isRefusal(content) ? content : { ...content, numberTypes: rendered.numberTypes };
}

async function dryRun(parts: HelmParts, place: ReleaseLocation, upgrade: Upgrade): Promise<JsonObject | Refusal> {
  const program = findHelm(parts.searchPath);
  if (program === null) return noProgram();
  const call = upgradeCall(place, upgrade);
  if (isRefusal(call)) return call;
  const args = [...call.args, "--dry-run=server", "--output=json"];
  const readOnly = { api: parts.reader, write: async () => errorReply("a dry run writes nothing") };
  const { output, error } = await withProxy(readOnly, (server) =>
    runProgram(program, server, { ...call, args, withinMs: renderWithinMs }),
  );
  const rendered = error === null ? printedRelease(output) : null;
  if (rendered !== null) return rendered;
  return refuse(
    "bad-argument",
    `Helm can't render ${place.name} with these values: ${await safeError(parts, error ?? "it printed no release, or one with too many values", [upgrade.base])}`,
    `Its values: \`/ops helm values ${formatReleaseArgs(place)} --all\``,
  );
}

/** Rounds integers beyond 2^53 as `helmReleaseIn` does: the stored release must get the same fingerprint. */
function printedRelease(output: string): JsonObject | null {
  const release = tryJson(output, jsonLimits.helmRelease);
  return release === undefined ? null : mapAt(release);
}

async function run(parts: HelmParts, change: ReleaseChange, how: HelmRun): Promise<string | null> {
  const { reader, writer: api, key } = parts;
  const program = findHelm(parts.searchPath);
  if (program === null) return noProgram().message;
  const base = await storedRelease(reader, { ...change, revision: change.base });
  if (isRefusal(base)) return base.message;
  const call = callOf(change, base);
  if (isRefusal(call)) return call.message;
  const proxying = { api, requestId: how.requestId, write: approvedWrites({ ...how, api, change, key }) };
  const { error } = await withProxy(proxying, (server) => runProgram(program, server, call));
  if (error === null) return null;
  const revisions = [change.from.revision, revisionAfter(change)];
  const others = await Promise.all(revisions.map((revision) => storedRelease(reader, { ...change, revision })));
  return safeError(parts, error, [base, ...others.filter((one): one is JsonObject => !isRefusal(one))]);
}

function callOf(change: ReleaseChange, base: JsonObject): HelmCall | Refusal {
  const { action, name, namespace, set, numberTypes = { integers: [], stored: "none" } } = change;
  if (action === "upgrade") return upgradeCall(change, { base, set, numberTypes });
  const more = action === "rollback" ? [String(change.base), ...applyFlags(base)] : [];
  return { args: [action, name, ...more, `--namespace=${namespace}`], withinMs: runWithinMs };
}

function upgradeCall({ name, namespace }: ReleaseName, { base, set, numberTypes }: Upgrade): HelmCall | Refusal {
  const chart = chartFiles(base);
  if (isRefusal(chart)) return chart;
  const args = [
    "upgrade",
    name,
    "./chart",
    `--namespace=${namespace}`,
    "--reset-values",
    "--values=-",
    ...integerArgs(base, set, numberTypes),
    ...applyFlags(base),
  ];
  return { args, chart, values: mergedValues(mapAt(base, "config"), set), withinMs: runWithinMs };
}

/** Nobody approved the removal of old revisions. Fields that were changed by hand are on the card, so Helm may take them back. */
function applyFlags(base: JsonObject): readonly string[] {
  return ["--history-max=0", ...(base.apply_method === "ssa" ? ["--force-conflicts"] : [])];
}

/** Templates, webhooks and validation quote what they refuse. */
async function safeError(parts: HelmParts, error: string, releases: readonly JsonObject[]): Promise<string> {
  for (const release of releases)
    if (isRefusal(await contentOf(release, parts))) return "the error is hidden, because it may quote a secret";
  return redact(parts.known.hide(error)).slice(0, 600);
}
