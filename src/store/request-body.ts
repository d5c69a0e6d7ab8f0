// Writes and parses the JSON of a request's row. Every step reads the same text several times, so it is parsed once.
import { lruCache } from "../core/lru-cache.ts";
import type { Request } from "../core/records/request.ts";
import { fromStoredPlan, type StoredPlan, toStoredPlan } from "./stored-plan.ts";
import type { RequestRow } from "./tables.ts";

type StoredRequest = Omit<Request, "plan"> & { readonly plan: StoredPlan };

const maxCachedRequests = 100;
/** A usual request has a quarter of this. One with a manifest can have megabytes. */
const maxCachedChars = 20_000;

/** Holds nothing decrypted. */
const cache = lruCache<string, { readonly body: string; readonly request: Request }>(maxCachedRequests);

export function requestBody(request: Request): string {
  return JSON.stringify({ ...request, plan: toStoredPlan(request.plan) });
}

/** The result may be shared, and is then frozen. A cached one is used only for the very text that was just read. */
export function parseRequestBody({ id, body }: Pick<RequestRow, "id" | "body">): Request {
  const cached = cache.get(id);
  if (cached?.body === body) return cached.request;
  const stored = JSON.parse(body) as StoredRequest;
  const request = { ...stored, plan: fromStoredPlan(stored.plan) };
  if (body.length > maxCachedChars) return request;
  deepFreeze(request);
  cache.set(id, { body, request });
  return request;
}

function deepFreeze(value: object): void {
  for (const child of Object.values(value)) if (typeof child === "object" && child !== null) deepFreeze(child);
  Object.freeze(value);
}
