// Writes and parses the JSON of a request's row. Every step reads the same text several times, so it is parsed once.
import { lruCache } from "../core/lru-cache.ts";
import type { Request } from "../core/records/request.ts";
import { fromStoredPlan, type StoredPlan, toStoredPlan } from "./stored-plan.ts";
import type { RequestRow } from "./tables.ts";

type StoredRequest = Omit<Request, "plan"> & { readonly plan: StoredPlan };

const maxCachedRequests = 100;
/** A usual request has a quarter of this. One with a manifest can have megabytes. */
const maxCachedChars = 20_000;

interface Parsed {
  readonly body: string;
  readonly request: Request;
  /** How a body with this plan ends. The plan is most of a body, and few steps change it. */
  readonly ending: string;
}

/** Holds nothing decrypted. */
const cache = lruCache<string, Parsed>(maxCachedRequests);

const endingWith = (plan: StoredPlan): string => `,"plan":${JSON.stringify(plan)}}`;

/** The plan goes last, so that a reader can tell by the body's end whether it has parsed that plan before. */
export function requestBody({ plan, ...rest }: Request): string {
  const cached = cache.get(rest.id);
  const ending = cached?.request.plan === plan ? cached.ending : endingWith(toStoredPlan(plan));
  return JSON.stringify(rest).slice(0, -1) + ending;
}

/** The result may be shared, and is then frozen. A cached request or plan is used only if the row has its very text. */
export function parseRequestBody({ id, body }: Pick<RequestRow, "id" | "body">): Request {
  const cached = cache.get(id);
  if (cached?.body === body) return cached.request;
  if (body.length > maxCachedChars) return toRequest(JSON.parse(body));

  const parsed = cached !== undefined && body.endsWith(cached.ending) ? withSamePlan(body, cached) : parseWhole(body);
  cache.set(id, parsed);
  return parsed.request;
}

const toRequest = (stored: StoredRequest): Request => ({ ...stored, plan: fromStoredPlan(stored.plan) });

function parseWhole(body: string): Parsed {
  const stored = JSON.parse(body) as StoredRequest;
  const request = toRequest(stored);
  deepFreeze(request);
  return { body, request, ending: endingWith(stored.plan) };
}

function withSamePlan(body: string, { ending, request: { plan } }: Parsed): Parsed {
  const rest = JSON.parse(`${body.slice(0, -ending.length)}}`) as Omit<Request, "plan">;
  deepFreeze(rest);
  return { body, request: Object.freeze({ ...rest, plan }), ending };
}

function deepFreeze(value: object): void {
  for (const child of Object.values(value)) if (typeof child === "object" && child !== null) deepFreeze(child);
  Object.freeze(value);
}
