// Reads and validates the body of an MCP request: JSON in UTF-8, limited in bytes and messages.

import { isUtf8 } from "node:buffer";
import type { RequestBody } from "../../../core/http/request-body.ts";
import type { WebResponse } from "../../../core/http/route.ts";
import type { Json } from "../../../core/json/json.ts";
import { readJson } from "../../../core/json/read-json.ts";
import { rejection } from "./gate.ts";

/** Only specification 2025-03-26 has batches. */
const maxBatch = 10;

/** Leaves extra room, because a manifest's limit counts neither its indentation nor JSON's escapes. */
export const bodyLimit = (manifestBytes: number): number => 2 * manifestBytes + 65_536;

export async function readBody(body: RequestBody, limit: number): Promise<{ json: Json } | WebResponse> {
  const bytes = await body.read();
  if (bytes === "too-large") return rejection(413, `The request is larger than ${limit} bytes. Split the manifest.`);
  if (bytes !== "busy") return parseMessages(bytes);
  const busy = rejection(429, "Other large calls are under way. Send this one again in a few seconds.");
  return { ...busy, headers: { ...busy.headers, "retry-after": "2" } };
}

function parseMessages(bytes: Buffer): { json: Json } | WebResponse {
  const read = isUtf8(bytes) ? readJson(new TextDecoder().decode(bytes)) : null;
  if (read?.kind === "over-limit")
    return rejection(413, `The request ${read.problem}. Pass a manifest as one string.`, -32_600);
  if (read?.kind !== "json") return rejection(400, "The body is not JSON in UTF-8.", -32_700);
  if (Array.isArray(read.value) && read.value.length > maxBatch)
    return rejection(400, `A batch may hold ${maxBatch} messages at most. Send them one by one.`, -32_600);
  return { json: read.value };
}
