// Lets channels watch their services: the account that reads, and the rules for it and for `watch`.

import { at, listAt, textAt } from "../../core/json/json.ts";
import { watchesUserName } from "../../core/kube/installation.ts";
import type { Draft } from "./draft.ts";

const rules = ["policy", "rules"];
const asAccount = { actions: "read", subjects: "account:watches", assurance: "none" };

export function addWatches({ config }: Draft, groups: readonly string[]): void {
  config.addNamed(["accounts"], {
    name: "watches",
    title: "Watches",
    user: watchesUserName(textAt(config.json, "installation") || undefined),
  });
  config.set(["watches"], { account: "watches" });
  config.addNamed(rules, { name: "watch", when: { verbs: "watch", groups }, allow: true });
  config.addNamed(rules, { name: "watch-reads", when: asAccount, allow: true });
}

/** Call it after a cluster's tools were added. */
export function addWatchedSystems({ config }: Draft, cluster: string): void {
  if (config.find(rules, "watch-reads") === null) return;
  const coveredSystems = listAt(config.json, ...rules).flatMap((rule) =>
    at(rule, "when", "subjects") === asAccount.subjects ? (at(rule, "when", "system") ?? []) : [],
  );
  const system = ["prometheus", "alertmanager"].filter(
    (name) => listAt(config.json, name).length > 0 && !coveredSystems.includes(name),
  );
  if (system.length > 0)
    config.addNamed(rules, { name: `${cluster}-watch-systems`, when: { system, ...asAccount }, allow: true });
}
