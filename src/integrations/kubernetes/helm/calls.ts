// What all runs of Helm share: their parts, their time limits, a run that only reads, and the redaction of errors.

import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redactLog } from "../../../core/secrets/secrets.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Api } from "../api.ts";
import { hideValues } from "../secret-reader/values.ts";
import { releaseContent, type UnpackContext } from "./content.ts";
import { findHelm, type HelmCall, type HelmResult, runProgram } from "./program.ts";
import { errorReply, type ProxyOptions, withProxy } from "./proxy.ts";

export interface HelmParts extends UnpackContext {
  readonly reader: Api;
  /** Set if `reader` is the Secret reader: the client of the person whom it serves. */
  readonly person?: Api;
  /** A client with the role that an approval gives. */
  readonly writer: Api;
  readonly clock: Clock;
  readonly searchPath: string;
}

export type Reads = Pick<ProxyOptions, "api" | "route">;

const renderWithinMs = 60_000;
/** Helm itself gives each hook five minutes. */
export const runWithinMs = 20 * minuteMs;

export function noHelmRefusal(): Refusal {
  return refuse(
    "no-such-system",
    "The bot can't change Helm releases: the helm program is not on its PATH.",
    "The bot's admin must install it: see docs/use/delivery/helm.md. Reading works without it: `/ops helm list`",
  );
}

export async function runReadOnly(
  { searchPath }: HelmParts,
  reads: Reads,
  call: Omit<HelmCall, "withinMs">,
): Promise<HelmResult | Refusal> {
  const program = findHelm(searchPath);
  if (program === null) return noHelmRefusal();
  const readOnly = { ...reads, write: async () => errorReply("a dry run writes nothing") };
  return withProxy(readOnly, (server) => runProgram(program, server, { ...call, withinMs: renderWithinMs }));
}

export const asDryRun = (call: HelmCall): HelmCall => ({
  ...call,
  args: [...call.args, "--dry-run=server", "--output=json"],
});

export const noReleasePrinted = "it printed no release, or one with too many values";

/** Rounds integers beyond 2^53 as `decodeHelmRelease` does: the stored release must get the same fingerprint. */
export function printedRelease(output: string): JsonObject | null {
  const release = tryJson(output, jsonLimits.helmRelease);
  return release === undefined ? null : mapAt(release);
}

/** Hides secrets in an error, because templates, webhooks and validation quote what they refuse. */
export async function redactError(parts: HelmParts, error: string, releases: readonly JsonObject[]): Promise<string> {
  for (const release of releases)
    if (isRefusal(await releaseContent(release, parts))) return "the error is hidden, because it may quote a secret";
  const redacted = redactLog(parts.known.hide(error));
  return (parts.person === undefined ? redacted : hideValues(redacted, releases)).slice(0, 600);
}
