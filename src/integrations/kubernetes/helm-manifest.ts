// The manifest of a Helm release. Helm keeps the release as JSON, gzipped and in base64 (helm pkg/storage/driver/util.go).
import { gunzipSync } from "node:zlib";
import { isJsonObject, type JsonObject, mapAt, textAt } from "../../core/json.ts";
import { parsed } from "./request.ts";

export const mostReleaseBytes = 16_000_000;

/** From `data.release` of its Secret, secrets included. Null where it is unreadable or too large. */
export function helmReleaseIn(base64: string): JsonObject | null {
  try {
    const release: unknown = JSON.parse(unpack(base64));
    return isJsonObject(release) ? release : null;
  } catch {
    return null;
  }
}

/** The documents of these kinds, and never the release's values. Null where it is unreadable. */
export function helmManifestIn(base64: string, kinds: readonly string[]): string | null {
  const release = helmReleaseIn(base64);
  if (release === null) return null;
  return textAt(release, "manifest")
    .split(/^---.*$/m)
    .filter((document) => kinds.includes(/^kind: *["']?(?!Secret\b)(\w+)/m.exec(document)?.[1] ?? ""))
    .join("---");
}

/** The values of a release that `helmReleaseIn` has read, with each integer beyond 2^53 as the text of its digits. */
export function configDigitsIn(base64: string): JsonObject {
  return mapAt(parsed(unpack(base64)), "config");
}

function unpack(base64: string): string {
  const packed = Buffer.from(Buffer.from(base64, "base64").toString(), "base64");
  return gunzipSync(packed, { maxOutputLength: mostReleaseBytes }).toString();
}
