// Splits a request's command and plan into the redacted form for its `body`, and the encrypted one for its `secret`.
import { effectChanges } from "../core/records/plan.ts";
import { awaitsFollowUp, isOver, type Request } from "../core/records/request.ts";
import { decrypt, encrypt, type StoreKeys } from "./encryption.ts";
import type { Learned } from "./learned.ts";
import { eraseInput, type Planned } from "./redaction/erase-input.ts";
import { redactPlan } from "./redaction/redact-plan.ts";
import { fromStoredPlan, type StoredPlan, toStoredPlan } from "./stored-plan.ts";

export interface PlanColumns {
  /** How the body ends. The plan is most of a body, and few steps change it. */
  readonly ending: string;
  readonly secret: string | null;
}

export interface StoredParts extends Pick<Request, "invocation"> {
  readonly plan: StoredPlan;
}

export interface Decrypted extends Planned {
  readonly learned?: Learned | undefined;
}

/** Whether it may still run, or request its next stage. */
export const needsInput = (request: Request): boolean => !isOver(request) || awaitsFollowUp(request);

/** An outside system also hears of a denial, after the request's end. */
const mayBeFollowedUp = ({ execution, plan }: Request): boolean =>
  execution !== null || effectChanges(plan.changes).length > 0;

const toStoredParts = ({ invocation, plan }: Planned): StoredParts => ({ invocation, plan: toStoredPlan(plan) });

export const endingWith = ({ invocation, plan }: StoredParts): string =>
  `,${JSON.stringify({ invocation, plan }).slice(1)}`;

export const endingWithoutTags = (planned: Planned): string => endingWith(toStoredParts(eraseInput(planned)));

/**
 * While a request is open, `secret` has all of it. After its end, `secret` stays only if the plan has hidden values that
 * an undo, a return or a check may need. `unneeded-plans.ts` erases it later.
 */
export function toPlanColumns(request: Request, learned: Learned | undefined, keys: StoreKeys): PlanColumns {
  const kept = eraseInput(request);
  const redacted = toStoredParts(redactPlan(kept, keys.tagKey()));
  const plainEnding = endingWith(redacted);
  const hidesValues = plainEnding !== endingWith(toStoredParts(kept));
  const ending = hidesValues ? endingWith({ ...redacted, plan: { ...redacted.plan, isRedacted: true } }) : plainEnding;

  const seal = (parts: Planned): string =>
    encrypt(request.id, JSON.stringify({ ...toStoredParts(parts), learned }), keys);
  if (needsInput(request)) return { ending, secret: seal(request) };
  return { ending, secret: hidesValues && mayBeFollowedUp(request) ? seal(kept) : null };
}

/** Returns null if the key does not fit, or the value is damaged. */
export function decryptPlan(id: string, secret: string, key: Uint8Array): Decrypted | null {
  const text = decrypt(id, secret, key);
  const parts = text === null ? null : (JSON.parse(text) as Partial<StoredParts> & Pick<Decrypted, "learned">);
  // The upgrade leaves a value of the earlier format alone if it can't decrypt it.
  if (parts?.plan === undefined || parts.invocation === undefined) return null;
  return { invocation: parts.invocation, plan: fromStoredPlan(parts.plan), learned: parts.learned };
}
