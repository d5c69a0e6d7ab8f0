// Loads and caches the request in which a runbook was approved. Its plan and votes are fixed once it has started.

import { memoizeWeak } from "../../core/async/memoize.ts";
import type { RequestId } from "../../core/ids.ts";
import { lruCache } from "../../core/lru-cache.ts";
import type { Store } from "../../core/ports/store.ts";
import { findRunbookChange } from "../../core/records/plan.ts";
import type { RunbookChange, Step } from "../../core/records/planned-runbook.ts";
import type { Request } from "../../core/records/request.ts";
import { hasRedactedText } from "../../core/secrets/secret-tag.ts";

export interface Approval {
  /** The approved request. Its state may be outdated. */
  readonly approved: Request;
  readonly procedure: RunbookChange;
}

const maxCached = 32;
const cacheOf = memoizeWeak((_: Store) => lruCache<RequestId, Approval>(maxCached));

export async function findApproval(store: Store, id: RequestId): Promise<Approval> {
  const cache = cacheOf(store);
  const cached = cache.get(id);
  if (cached !== undefined) return cached;
  const approved = await store.requests.get(id);
  const procedure = approved === null ? undefined : findRunbookChange(approved.plan);
  if (approved === null || procedure === undefined) throw new Error(`${id} approved no procedure`);
  cache.set(id, { approved, procedure });
  return { approved, procedure };
}

export const lostValuesText =
  "Its hidden values can't be decrypted, since the encryption key was lost. Request it again.";

/** Without the key only the redacted plan is left, and its tags must not be written in place of the values. */
export const hasLostValues = ({ plan }: Request, { work }: Step): boolean =>
  plan.isRedacted === true && hasRedactedText(work);
