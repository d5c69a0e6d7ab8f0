// `policy apply`: activates the policy in the configuration file, after approval under the current policy.

import { draft } from "../../changes/drafts/change.ts";
import { shortDigest } from "../../core/json/digest.ts";
import { differingSections, startupSettingsOf } from "../../core/policy/policy-sections.ts";
import type { PolicyInForce, PolicyText } from "../../core/ports/policy-file.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";

interface Facts {
  readonly inForce: PolicyInForce;
  readonly offered: PolicyText;
}

export const policyApply = defineChange({
  name: "policy apply",
  intent: "other",
  usableBy: [],
  stops: false,
  schema: 1,
  summary: "Apply a changed policy from the configuration file",
  examples: ["policy apply because platform now approves payments too"],
  params: {},
  needs: ["policyFile"],
  observe: async ({ policyFile }) => {
    const offered = await policyFile.offered();
    return isRefusal(offered) ? offered : { inForce: policyFile.inForce(), offered };
  },
  decide: ({ inForce, offered }: Facts) => {
    if (offered.digest === inForce.digest)
      return refuse(
        "already-so",
        `The policy in the file (${shortDigest(offered.digest)}) is already active.`,
        "Change the file first. To check it: “countersign policy check”",
      );
    const sections = differingSections(inForce.source, offered.source);
    return draft({
      title: `Apply policy ${shortDigest(offered.digest)} in place of ${shortDigest(inForce.digest)}`,
      changes: [
        {
          kind: "setting",
          setting: "policy",
          before: { digest: inForce.digest, source: inForce.source },
          after: { digest: offered.digest, source: offered.source },
        },
      ],
      goals: [{ kind: "setting", setting: "policy", value: offered.digest }],
      undo: {
        kind: "none",
        because: "put the old policy into the file and apply it the same way.",
      },
      risks: [
        {
          kind: "policy-change",
          level: "high",
          says: `Changes who may do or approve what, in ${sections.join(", ")} (rules: ${inForce.rules} before, ${offered.rules} after). Read the whole diff.`,
          object: "",
        },
      ],
      notes: [
        "Open requests must then satisfy both policies.",
        ...startNotes(differingSections(startupSettingsOf(inForce.source), startupSettingsOf(offered.source))),
        "To see which past requests it would decide differently: “countersign policy replay”",
      ],
    });
  },
});

function startNotes(late: readonly string[]): readonly string[] {
  if (late.length === 0) return [];
  return [`The bot restarts to apply ${late.join(" and ")}. For some seconds, changes are refused.`];
}
