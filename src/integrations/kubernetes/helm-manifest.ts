// Decodes a Helm release and its manifest from the release's Secret.
// Helm stores the release as JSON, gzipped and in base64 (helm pkg/storage/driver/util.go).

import { gunzipSync } from "node:zlib";
import { isJsonObject, type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { type JsonResult, jsonLimits, notJson, readJson } from "../../core/json/read-json.ts";
import { parseClusterJson } from "./request.ts";

export const maxReleaseBytes = 16_000_000;

/** Decodes `data.release` of the release's Secret. The result includes secrets. */
export function readHelmRelease(base64: string): JsonResult {
  try {
    return readJson(unpack(base64), jsonLimits.helmRelease);
  } catch {
    return notJson;
  }
}

/** Returns null if the release is unreadable or too large. */
export function decodeHelmRelease(base64: string): JsonObject | null {
  const read = readHelmRelease(base64);
  return read.kind === "json" && isJsonObject(read.value) ? read.value : null;
}

/** Returns the documents of these kinds, and never the release's values. Returns null if the release is unreadable. */
export function extractHelmManifest(base64: string, kinds: readonly string[]): string | null {
  const release = decodeHelmRelease(base64);
  if (release === null) return null;
  return textAt(release, "manifest")
    .split(/^---.*$/m)
    .filter((document) => kinds.includes(/^kind: *["']?(?!Secret\b)(\w+)/m.exec(document)?.[1] ?? ""))
    .join("---");
}

/** The values of a release that `decodeHelmRelease` has read, with each integer beyond 2^53 as the text of its digits. */
export function readValuesWithDigits(base64: string): JsonObject {
  return mapAt(parseClusterJson(unpack(base64), jsonLimits.helmRelease), "config");
}

function unpack(base64: string): string {
  const packed = Buffer.from(Buffer.from(base64, "base64").toString(), "base64");
  return gunzipSync(packed, { maxOutputLength: maxReleaseBytes }).toString();
}
