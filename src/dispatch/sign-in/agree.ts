// The last steps of a sign-in: showing what the person agrees to, and acting on their agreement.

import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { advanceSignIn, isSameSecret } from "../../identity/session.ts";
import { currentSignIn, type FlowContext } from "./flow-context.ts";
import { refuseForgotten, refuseOtherForm } from "./flow-refusals.ts";
import { bindPurpose, type ConsentText, type PageText } from "./purposes.ts";

export type ConsentForm = ConsentText & { readonly formToken: string };

export async function consent(flow: FlowContext, cookie: string | null): Promise<ConsentForm | Refusal> {
  const { purposes, refused } = flow;
  const current = await currentSignIn(flow, cookie, { leg: "agree", state: "to-confirm" });
  if (isRefusal(current)) return current;

  const { proven, formToken } = current.half;
  if (proven === null || formToken === null) return refused(current.signIn, "agree", refuseForgotten(current.signIn));

  const text = await bindPurpose(purposes, current.signIn).consent(proven);
  return isRefusal(text) ? refused(current.signIn, "agree", text, "ends") : { ...text, formToken };
}

export async function agree(
  flow: FlowContext,
  cookie: string | null,
  formToken: string | null,
): Promise<PageText | Refusal> {
  const { deps, purposes, refused } = flow;
  const current = await currentSignIn(flow, cookie, { leg: "agree", state: "to-confirm" });
  if (isRefusal(current)) return current;

  const { proven } = current.half;
  if (!isSameSecret(current.half.formToken, formToken))
    return refused(current.signIn, "agree", refuseOtherForm(current.signIn));
  if (proven === null) return refused(current.signIn, "agree", refuseForgotten(current.signIn));

  const next = advanceSignIn(current.signIn, { kind: "agreed" }, deps.clock.now());
  if (isRefusal(next)) return refused(current.signIn, "agree", next);

  const done = await bindPurpose(purposes, current.signIn).finish(next, proven);
  return isRefusal(done) ? refused(current.signIn, "agree", done, "ends") : done;
}
