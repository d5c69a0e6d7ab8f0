// Computes stamps: short texts that are equal in the answer to a write and in any later report of that write.
// They come from the object's metadata alone, so no clock is compared with the cluster's.

import { digestOfText, shortDigest } from "../core/json/digest.ts";
import { at, type Json, type JsonObject, textAt } from "../core/json/json.ts";
import { requestAnnotation } from "../core/kube/kube.ts";
import { lastWritten } from "./revisions/last-write.ts";
import { managedWrites, secondsAt } from "./writers.ts";

const stampOf = (sort: "state" | "entry", parts: readonly unknown[]): string =>
  `${sort}:${shortDigest(digestOfText(JSON.stringify(parts)))}`;

/** Unlike a version, a state can come back. */
export const isStateStamp = (stamp: string): boolean => stamp.startsWith("state:");

export const isEntryStamp = (stamp: string): boolean => stamp.startsWith("entry:");

const requestOf = (object: JsonObject): string => textAt(object, "metadata", "annotations", requestAnnotation);

const ownsRequest = (entry: Json): boolean =>
  at(entry, "fieldsV1", "f:metadata", "f:annotations", `f:${requestAnnotation}`) !== undefined;

/** The stamps of the write that left the object in this state. */
export function lastWriteStamps(object: JsonObject): readonly string[] {
  const version = textAt(object, "metadata", "resourceVersion");
  const entries = managedWrites(object).map((entry) => JSON.stringify(entry));
  // A Scale has no managedFields, and the version of its workload.
  if (entries.length === 0) return version === "" ? [] : [version];

  // This one outlasts new versions that only have another status or last-applied annotation. A scale may change no entry.
  const state = stampOf("state", [requestOf(object), at(object, "spec", "replicas"), entries.sort()]);
  return [version, state];
}

/**
 * The stamp of one manager's last write, which outlasts the writes of others. A person's server-side apply has the same
 * manager as the bot's, and removes the request's annotation.
 */
export function entryStamp(object: JsonObject, entry: Json): string {
  const writer = ["manager", "operation", "subresource", "time"].map((key) => textAt(entry, key));
  return stampOf("entry", [...writer, requestOf(object) !== ""]);
}

/** The stamps of the bot's write, from the object that the API server returned for it. */
export function returnedStamps(stored: JsonObject): readonly string[] {
  return [...lastWriteStamps(stored), ...ownEntryStamps(stored)];
}

/** The stamps of a request's write whose answer was lost. Others may have written the object before it was read. */
export function foundStamps(live: JsonObject, requestId: string): readonly string[] {
  if (requestOf(live) !== requestId) return [];

  const written = lastWritten(live);
  const mayBeLast = (entry: Json): boolean => [written, 0].includes(secondsAt(entry, "time"));
  const isLastWriter = managedWrites(live).filter(mayBeLast).every(ownsRequest);
  return isLastWriter ? returnedStamps(live) : ownEntryStamps(live);
}

function ownEntryStamps(object: JsonObject): readonly string[] {
  return managedWrites(object)
    .filter(ownsRequest)
    .map((entry) => entryStamp(object, entry));
}
