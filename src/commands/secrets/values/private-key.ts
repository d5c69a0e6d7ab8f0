// Tells approvers whether a certificate renewal replaces the private key.
// Source: cert-manager's release notes for 1.18.
import { textAt } from "../../../core/json/json.ts";
import { fullName, typedName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

const aboutLeak = /leak|compromis|expos|stole|breach|disclos|\bkeys?\b/i;

/** The risk is of the kind that every renewal has, so it changes no digest. */
export function privateKeyFacts({ object, ref }: Live, reason: string): Pick<Draft, "risks" | "highlights"> {
  const policy = textAt(object, "spec", "privateKey", "rotationPolicy");
  const revoke = "Revoke the old certificate at its issuer: a renewal does not.";
  if (policy === "Always")
    return { risks: [], highlights: [`A new private key is made.${aboutLeak.test(reason) ? ` ${revoke}` : ""}`] };
  const kept =
    policy === ""
      ? "The private key may be kept: rotationPolicy is not set, and cert-manager before 1.18 then reuses the key."
      : `The private key is kept: rotationPolicy is ${policy}.`;
  const fix = `If the key has leaked, first set spec.privateKey.rotationPolicy to Always in ${typedName(ref)}, then renew.`;
  const level = aboutLeak.test(reason) ? "high" : "medium";
  return { risks: [{ kind: "secret-change", level, says: `${kept} ${fix} ${revoke}`, object: fullName(ref) }] };
}
