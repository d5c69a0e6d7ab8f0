// Marks a single-use sign-in as used, and records it before its action, so that the action happens at most once.
import type { JsonObject } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { Authentication } from "../../core/ports/identity-provider.ts";
import { requestOfPurpose, type SignIn } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatSignInResultHint } from "../../identity/sign-in-hints.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import type { SignInDeps } from "./deps.ts";

export interface FinishContext {
  readonly signIn: SignIn;
  /** The same sign-in, marked as finished. */
  readonly next: SignIn;
  readonly proven: Authentication;
}

/** Returns the person once the sign-in's end and its audit record are durable. A second use is refused. */
export async function consumeSignIn(
  deps: SignInDeps,
  { signIn, next, proven }: FinishContext,
): Promise<Person | Refusal> {
  const { store, people, channels } = deps;
  const person = await people.person(signIn.account.userId);
  if (isRefusal(person)) return person;
  const details: JsonObject = {
    userId: signIn.account.userId,
    issuer: proven.issuer,
    subject: proven.subject,
    signIn: signIn.id,
    purpose: signIn.purpose.kind,
    authenticatedAt: proven.authenticatedAt,
    acr: proven.acr,
    amr: [...proven.amr],
  };
  const request = requestOfPurpose(signIn.purpose);
  const event = { ...plainEvent("identity.proven", { actor: person, details }), request };
  const isStored = await store.transact(async (tx) => {
    if (!(await tx.signIns.replace(next, signIn.revision))) return false;
    await appendAudit(tx, event, channels.audit);
    return true;
  });
  deps.nudge();
  if (isStored) return person;
  const message = "This sign-in was already used in another window. It works only once.";
  return refuse("sign-in-over", message, formatSignInResultHint(signIn.purpose));
}
