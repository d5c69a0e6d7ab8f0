// The body of a request to /mcp: JSON in UTF-8, within a limit, with a few messages at most.
import type { IncomingMessage } from "node:http";
import type { Json } from "../../core/json.ts";
import type { WebResponse } from "../route.ts";
import { rejection } from "./gate.ts";

/** Only specification 2025-03-26 has batches. */
const longestBatch = 10;

/** A manifest's limit counts neither its indentation nor JSON's escapes. */
export const bodyLimit = (manifestBytes: number): number => 2 * manifestBytes + 65_536;

export async function readBody(request: IncomingMessage, limit: number): Promise<{ json: Json } | WebResponse> {
  const tooLarge = rejection(413, `The request is larger than ${limit} bytes. Split the manifest.`);
  if (Number(request.headers["content-length"]) > limit) return tooLarge;
  const chunks: Buffer[] = [];
  let size = 0;
  // The connection stays, so that the client can read the refusal.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length;
    if (size > limit) return tooLarge;
    chunks.push(chunk);
  }
  const json = parsed(Buffer.concat(chunks));
  if (json === undefined) return rejection(400, "The body is not JSON in UTF-8.", -32_700);
  if (Array.isArray(json) && json.length > longestBatch)
    return rejection(400, `A batch may hold ${longestBatch} messages at most. Send them one by one.`, -32_600);
  return { json };
}

function parsed(bytes: Buffer): Json | undefined {
  try {
    return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}
