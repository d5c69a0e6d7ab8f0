// Corrects the hint of a refusal whose cause is the bot's set-up: no sign-in to go to, or RBAC that is behind the policy.

import type { Config } from "../../core/config/config.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { noSignInHint } from "../../core/text/no-sign-in.ts";
import type { AnyAction } from "../../core/verbs/action.ts";

export function withSetupHint(config: Config, { kind }: Pick<AnyAction, "kind">, refusal: Refusal): Refusal {
  const { code, message, hint, byOthers } = refusal;
  if (code === "not-linked" && config.identity === null && hint.includes("/ops login"))
    return refuse(code, message, noSignInHint);
  if (
    code !== "cluster-forbids" ||
    byOthers === true ||
    !/ cannot [a-z]+ resource | may not | no permission to /.test(message)
  )
    return refusal;
  // With impersonation, people read with rights of their own, which `countersign rbac` does not print.
  if (kind !== "change" && config.clusters.some(({ impersonation }) => impersonation !== undefined)) return refusal;
  return {
    ...refusal,
    hint: `${hint} If the policy has grown, the bot's admin must apply the output of countersign rbac again.`,
  };
}
