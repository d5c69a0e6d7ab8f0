// The page of risk facts, with what each kind of the catalogue gives.
import type { Controller, Effect } from "../../src/approvals/risks/catalogue/controller.ts";
import { controllers } from "../../src/approvals/risks/catalogue/index.ts";
import { effectFacts } from "../../src/approvals/risks/catalogued.ts";
import { riskKinds } from "../../src/core/policy/risk.ts";

const columns: readonly (readonly [string, readonly Effect[]])[] = [
  ["`network-exposure`", ["entrance", "traffic"]],
  ["`runs-code`", ["pods", "elsewhere", "nodes"]],
  ["`rbac-change`", ["rights"]],
  ["other facts", ["admission", "kinds", "certificates", "secrets", "data", "erases"]],
  ["none", ["nothing"]],
];

export const risksPage: readonly string[] = [
  "# Risk facts",
  "",
  "Generated from `src/core/policy/risk.ts` and `src/approvals/risks/catalogue/`. Risk facts are found on the objects as the server's dry",
  "run gives them, stand first on the card and are never cut. Rules match them by these names (`when: { risks: [host-path] }`).",
  "`countersign risk -f FILE` shows those that a manifest has by itself.",
  "",
  "| kind | what it means |",
  "|---|---|",
  ...Object.entries(riskKinds).map(([kind, meaning]) => `| \`${kind}\` | ${meaning} |`),
  "",
  "## Custom resources",
  "",
  `These kinds of ${controllers.length} controllers are known. A custom resource of any other kind has the fact \`not-classified\`. Pods that a`,
  "custom resource describes are judged as all pods are, whatever its kind.",
  "",
  "A fact that comes from this table alone only makes a decision stricter: a rule that matches it adds its approvals, and neither allows",
  "anything by it nor replaces another rule. So a policy never becomes weaker when the table grows. Routes, gateways and policies of the",
  "Gateway API, OpenShift, Cilium, Kyverno, Gatekeeper and cert-manager count as the kinds of Kubernetes itself do.",
  "",
  `| controller | ${columns.map(([title]) => title).join(" | ")} |`,
  `|${"---|".repeat(columns.length + 1)}`,
  ...controllers.map((one) => `| ${nameOf(one)} | ${columns.map(([, effects]) => cell(one, effects)).join(" | ")} |`),
  "",
  "`*` is every kind of these groups that is not named in another column.",
  "",
  "| what such an object does | fact | level |",
  "|---|---|---|",
  ...Object.values(effectFacts).map(({ text, kind, level }) => `| ${text} | \`${kind}\` | ${level} |`),
];

function nameOf({ name, groups }: Controller): string {
  return `**${name}**<br>${groups.map((group) => `\`${group}\``).join("<br>")}`;
}

function cell({ kinds }: Controller, effects: readonly Effect[]): string {
  const isOther = effects.includes("admission");
  const parts = effects.flatMap((effect) => {
    const names = kinds[effect]?.split(" ").join(", ").replace("*", "\\*");
    if (names === undefined) return [];
    return [isOther && effect !== "nothing" ? `\`${effectFacts[effect].kind}\`: ${names}` : names];
  });
  return parts.join(isOther ? "<br>" : ", ");
}
