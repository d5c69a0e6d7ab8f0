// Records refused sign-in steps in the audit log, with a rate limit against floods.

import { requestOfPurpose, type SignIn } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { advanceSignIn } from "../../identity/session.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import { personRate } from "../rate.ts";
import type { SignInDeps } from "./deps.ts";

/** The step of the flow at which it was refused. */
export type Leg = "link" | "slack" | "company" | "agree";

/** Anybody on the network can request these pages. The limit holds per sign-in, and once for all unknown ones. */
const recordedPerMinute = 60;

/** Records the refusal and returns it. With `ends`, the sign-in can no longer be used. */
export type RecordRefusal = (
  signIn: SignIn | null,
  leg: Leg,
  refusal: Refusal,
  effect?: "ends" | "goes on",
) => Promise<Refusal>;

export function createRefusalRecorder(deps: SignInDeps): RecordRefusal {
  const { store, clock, channels, log } = deps;
  const rate = personRate("refused sign-ins", recordedPerMinute);
  return async (signIn, leg, refusal, effect = "goes on") => {
    const limited = await rate.take(signIn?.id ?? "unknown");
    const failed =
      signIn === null || effect === "goes on" ? null : advanceSignIn(signIn, { kind: "failed" }, clock.now());
    if (limited !== null) log.warn("a refused sign-in was not recorded: too many in a minute", { leg });
    if (limited !== null && failed === null) return refusal;
    const details = {
      leg,
      refusal: refusal.code,
      says: refusal.message,
      ...(signIn === null ? {} : { userId: signIn.account.userId, signIn: signIn.id, purpose: signIn.purpose.kind }),
    };
    // The person at the browser is unknown, so the sign-in's owner goes into the details.
    const request = signIn === null ? null : requestOfPurpose(signIn.purpose);
    const event = { ...plainEvent("identity.refused", { actor: null, outcome: "refused", details }), request };
    await store.transact(async (tx) => {
      if (signIn !== null && failed !== null && !isRefusal(failed)) await tx.signIns.replace(failed, signIn.revision);
      await appendAudit(tx, event, channels.audit);
    });
    deps.nudge();
    return refusal;
  };
}
