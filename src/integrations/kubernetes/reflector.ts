// Keeps a cache in sync with a Kubernetes collection: a paged list, then a watch, retried after any failure.

import { isJsonObject, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { jsonLimits } from "../../core/json/read-json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import type { BackOff } from "./back-off.ts";
import { continueToken } from "./pages.ts";
import { isExpired } from "./refusals.ts";
import { retryAfterMs } from "./retry-after.ts";
import { type WatchEnd, watchOnce } from "./watch.ts";

/** Receives listed and watched objects. It must trim them at once, so that each page can be freed before the next arrives. */
export interface Sink {
  /** A new list begins. Objects that it does not include count as deleted at `listed`. */
  listing(): void;
  put(object: JsonObject): void;
  listed(): void;
  remove(object: JsonObject): void;
  /** True when the server sent something; false when the connection is known to be broken. */
  heard(live: boolean): void;
  /** The bot may not list the collection. The `listed` call that follows is not a real list. */
  forbidden?(): void;
}

/** Small enough that a page of large pods stays under some 5 MB. */
const pageSize = 250;

export interface ReflectorParts {
  readonly api: Api;
  readonly clock: Clock;
  readonly log: Log;
  readonly backOff: BackOff;
  readonly path: string;
  readonly sink: Sink;
  readonly fieldSelector?: string;
  /** A custom kind can be uninstalled. That counts as forbidden. */
  readonly mayBeGone?: boolean;
  /** Treats a forbidden collection as empty, so that one missing permission does not break everything else. */
  readonly mayBeForbidden?: boolean;
  /** Requests only the objects' metadata. */
  readonly isMetadataOnly?: true;
}

/** Nothing else is accepted, so that no server answers with whole objects. */
const acceptMetadataOnly = (kind: string) => ({ accept: `application/json;as=${kind};g=meta.k8s.io;v=v1` });

const selectorParams = ({ fieldSelector }: ReflectorParts) => (fieldSelector === undefined ? {} : { fieldSelector });

type Step =
  | { readonly kind: "on"; readonly version: string | null }
  | { readonly kind: "wait"; readonly version: string | null; readonly end: WatchEnd };

/** Runs until the signal aborts; never rejects for what the network or the server does. */
export async function reflect(parts: ReflectorParts, signal: AbortSignal): Promise<void> {
  let version: string | null = null;
  while (!signal.aborted) {
    const step: Step = version === null ? await list(parts, signal) : await watch(parts, version, signal);
    version = step.version;
    if (step.kind === "on" || signal.aborted) continue;
    const { end } = step;
    const retryAfter = end.kind === "broken" ? end.waitMs : null;
    const waitMs = parts.backOff.next(retryAfter);
    const isForbidden =
      end.kind === "broken" &&
      ((end.status === 403 && parts.mayBeForbidden) || (end.status === 404 && parts.mayBeGone));
    // However the watch ended, the cache is not live until it reopens.
    if (isForbidden) parts.sink.forbidden?.();
    if (isForbidden) parts.sink.listed();
    else parts.sink.heard(false);
    if (end.kind === "broken" && !isForbidden)
      parts.log.warn("cluster watch broken", {
        cluster: parts.api.cluster,
        path: parts.path,
        says: end.message,
        waitMs,
      });
    await parts.clock.wait(waitMs, signal);
  }
}

async function list(parts: ReflectorParts, signal: AbortSignal): Promise<Step> {
  let page = "";
  let limit = pageSize;
  parts.sink.listing();
  while (true) {
    const query: Record<string, string> = { limit: String(limit), ...selectorParams(parts) };
    if (page !== "") query.continue = page;
    const acceptOption = parts.isMetadataOnly ? acceptMetadataOnly("PartialObjectMetadataList") : {};
    const request = {
      method: "GET",
      path: parts.path,
      query,
      deadlineMs: parts.api.timing.callMs,
      signal,
      limits: jsonLimits.clusterAnyDepth,
      ...acceptOption,
    } as const;
    const answer = await parts.api.send(request);
    if (isRefusal(answer)) return brokenStep(0, answer.message, null);
    if (answer.kind === "no-answer" && answer.isOverLimit === true && limit > 1) {
      limit = Math.ceil(limit / 5);
      continue;
    }
    if (answer.kind === "no-answer") return brokenStep(0, answer.message, null);
    if (isExpired(answer)) return { kind: "wait", version: null, end: { kind: "expired" } };
    if (answer.status !== 200 || !isJsonObject(answer.body)) {
      return brokenStep(answer.status, `HTTP ${answer.status}`, retryAfterMs(answer));
    }
    for (const item of listAt(answer.body, "items")) if (isJsonObject(item)) parts.sink.put(item);
    page = continueToken(answer.body);
    if (page !== "") continue;
    parts.sink.listed();
    return { kind: "on", version: textAt(answer.body, "metadata", "resourceVersion") };
  }
}

async function watch(parts: ReflectorParts, from: string, signal: AbortSignal): Promise<Step> {
  let version = from;
  let events = 0;
  let openedAt = Number.POSITIVE_INFINITY;
  const end = await watchOnce(parts.api, parts.clock, {
    path: parts.path,
    query: { resourceVersion: from, ...selectorParams(parts) },
    signal,
    ...(parts.isMetadataOnly ? acceptMetadataOnly("PartialObjectMetadata") : {}),
    opened: () => {
      openedAt = parts.clock.now();
      parts.sink.heard(true);
    },
    event: ({ type, object }) => {
      events += 1;
      version = textAt(object, "metadata", "resourceVersion") || version;
      if (type === "DELETED") parts.sink.remove(object);
      else if (type !== "BOOKMARK") parts.sink.put(object);
      parts.sink.heard(true);
    },
  });
  const wasHealthy = events > 0 || parts.clock.now() - openedAt >= parts.api.timing.maxBackOffMs;
  if (wasHealthy) parts.backOff.reset();
  if (end.kind === "closed" && wasHealthy) return { kind: "on", version };
  return { kind: "wait", version: end.kind === "expired" ? null : version, end };
}

function brokenStep(status: number, message: string, waitMs: number | null): Step {
  return { kind: "wait", version: null, end: { kind: "broken", status, message, waitMs } };
}

/** Feeds one collection to two sinks, in this order. */
export function teeSinks(first: Sink, second: Sink): Sink {
  const onBoth = (notify: (sink: Sink) => void) => () => [first, second].forEach(notify);
  return {
    listing: onBoth((sink) => sink.listing()),
    listed: onBoth((sink) => sink.listed()),
    forbidden: onBoth((sink) => sink.forbidden?.()),
    put(object) {
      first.put(object);
      second.put(object);
    },
    remove: (object) => [first, second].forEach((sink) => void sink.remove(object)),
    heard: (live) => [first, second].forEach((sink) => void sink.heard(live)),
  };
}
