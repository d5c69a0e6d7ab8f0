// Writes and reads the `body` and `secret` of a request's row. A plan is redacted, encrypted and parsed once, not at every step.
import { lruCache } from "../core/lru-cache.ts";
import type { Plan } from "../core/records/plan.ts";
import type { Request } from "../core/records/request.ts";
import type { StoreKeys } from "./encryption.ts";
import { type Learned, takeLearned, withLearned } from "./learned.ts";
import {
  type Decrypted,
  decryptPlan,
  endingWith,
  endingWithoutTags,
  needsInput,
  type PlanColumns,
  type StoredParts,
  toPlanColumns,
} from "./plan-columns.ts";
import { withoutSecretUndos } from "./redaction/suspects.ts";
import { fromStoredPlan } from "./stored-plan.ts";
import type { RequestRow } from "./tables.ts";

type Row = Pick<RequestRow, "id" | "body" | "secret">;
type Rest = Omit<Request, "invocation" | "plan">;

/** A plan as it was read, with the columns that it was read from. */
interface ReadPlan extends PlanColumns, Decrypted {
  readonly id: string;
  readonly key: Uint8Array;
  /** Only its redacted form could be read, and that lacks something. */
  readonly isLost: boolean;
  readonly hasTags: boolean;
}

interface Parsed {
  readonly body: string;
  readonly request: Request;
  readonly read: ReadPlan;
  readonly neededInput: boolean;
}

const maxCachedRequests = 100;
/** A usual request has a quarter of this. One with a manifest can have megabytes. */
const maxCachedChars = 20_000;

const cache = lruCache<string, Parsed>(maxCachedRequests);
/** Through `origins`, each stays only while other code holds its plan. */
const largeRequests = lruCache<string, WeakRef<Parsed>>(maxCachedRequests);
/** Lets a step that leaves the plan alone write the same columns again. */
const origins = new WeakMap<Plan, Parsed>();

/** Without `secret`, the stored value stays: a key that was lost may be found again. */
export function toRequestColumns(whole: Request, keys: StoreKeys): Pick<Row, "body"> & Partial<Pick<Row, "secret">> {
  const { request, learned } = takeLearned(whole);
  const { invocation: _, plan: __, isUnreadable, ...rest } = withoutSecretUndos(request);
  const { ending, secret } = findUnchanged(request, learned, keys.key) ?? toPlanColumns(request, learned, keys);
  // The cache must not keep what the end of a request erases.
  if (!needsInput(request) && secret !== cache.get(rest.id)?.read.secret) cache.delete(rest.id);

  // The plan goes last, so that a reader can tell by the body's end whether it has parsed that plan before.
  const body = JSON.stringify(rest).slice(0, -1) + ending;
  if (isUnreadable !== true) return { body, secret };
  return needsInput(request) ? { body } : { body, secret: null };
}

function findUnchanged(request: Request, learned: Learned | undefined, key: Uint8Array): PlanColumns | null {
  const { read, neededInput } = origins.get(request.plan) ?? {};
  if (read?.id !== request.id || read.key !== key || read.invocation !== request.invocation) return null;
  if (neededInput === needsInput(request))
    return JSON.stringify(learned) === JSON.stringify(read.learned) ? read : null;

  const endsWithoutTags = neededInput === true && (!read.hasTags || lacksOnlyInput(request, read));
  return endsWithoutTags ? { ending: read.ending, secret: null } : null;
}

/** A plan from a manifest is marked as redacted even if it has no tags. */
function lacksOnlyInput(request: Request, { isLost, ending }: ReadPlan): boolean {
  return !isLost && ending === endingWithoutTags(request);
}

/**
 * The result is shared, and so it is frozen. A cached request or plan is used only if the row has its very text.
 * Comparing revisions would not do: after a rollback or a restore, one revision can have another text.
 */
export function toRequest(row: Row, key: Uint8Array): Request {
  const { id, body, secret } = row;
  const cached = cache.get(id) ?? largeRequests.get(id)?.deref();
  const usable = cached?.read.key === key && cached.read.secret === secret ? cached : undefined;
  if (usable?.body === body) return usable.request;

  const hasSamePlan = usable !== undefined && endsWith(body, usable.read.ending);
  const { rest, read } = hasSamePlan ? parseRest(body, usable.read) : parseWhole(row, key);
  const joined = withLearned({ ...rest, invocation: read.invocation, plan: read.plan }, read.learned);
  const neededInput = needsInput(joined);
  const request: Request = read.isLost && neededInput ? { ...joined, isUnreadable: true } : joined;

  deepFreeze(request);
  remember({ body, request, read, neededInput });
  return request;
}

function remember(parsed: Parsed): void {
  const { id, plan } = parsed.read;
  origins.set(plan, parsed);
  if (parsed.body.length <= maxCachedChars) {
    cache.set(id, parsed);
    return;
  }
  cache.delete(id);
  largeRequests.set(id, new WeakRef(parsed));
}

/** The built-in method compares one character at a time, which is slow for megabytes. */
const endsWith = (body: string, ending: string): boolean => body.slice(-ending.length) === ending;

function parseRest(body: string, read: ReadPlan): { readonly rest: Rest; readonly read: ReadPlan } {
  return { rest: JSON.parse(`${body.slice(0, -read.ending.length)}}`) as Rest, read };
}

function parseWhole({ id, body, secret }: Row, key: Uint8Array): { readonly rest: Rest; readonly read: ReadPlan } {
  const { invocation, plan, ...rest } = JSON.parse(body) as Rest & StoredParts;
  const decrypted = secret === null ? null : decryptPlan(id, secret, key);
  const hasTags = plan.isRedacted === true;
  const isLost = decrypted === null && (secret !== null || hasTags);

  const parts = decrypted ?? { invocation, plan: fromStoredPlan(plan) };
  return { rest, read: { ...parts, id, key, secret, ending: endingWith({ invocation, plan }), isLost, hasTags } };
}

function deepFreeze(value: object): void {
  if (Object.isFrozen(value)) return;
  for (const child of Object.values(value)) if (typeof child === "object" && child !== null) deepFreeze(child);
  Object.freeze(value);
}
