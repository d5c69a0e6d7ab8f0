// Lets channels watch their services: the account that reads, and the rules for it and for `watch`.

import { at, listAt, textAt } from "../../core/json/json.ts";
import { watchesUserName } from "../../core/kube/installation.ts";
import type { Draft } from "./draft.ts";

const rulesPath = ["policy", "rules"];
const accountReadConditions = { actions: "read", subjects: "account:watches", assurance: "none" };

export function addWatches({ config }: Draft, groups: readonly string[]): void {
  config.addNamed(["accounts"], {
    name: "watches",
    title: "Watches",
    user: watchesUserName(textAt(config.json, "installation") || undefined),
  });
  config.set(["watches"], { account: "watches" });
  config.addNamed(rulesPath, { name: "watch", when: { verbs: "watch", groups }, allow: true });
  config.addNamed(rulesPath, { name: "watch-reads", when: accountReadConditions, allow: true });
}

/** Call it after a cluster's tools were added. */
export function addWatchedSystems({ config }: Draft, cluster: string): void {
  if (config.find(rulesPath, "watch-reads") === null) return;
  const coveredSystems = listAt(config.json, ...rulesPath).flatMap((rule) =>
    at(rule, "when", "subjects") === accountReadConditions.subjects ? (at(rule, "when", "system") ?? []) : [],
  );
  const system = ["prometheus", "alertmanager"].filter(
    (name) => listAt(config.json, name).length > 0 && !coveredSystems.includes(name),
  );
  if (system.length > 0)
    config.addNamed(rulesPath, {
      name: `${cluster}-watch-systems`,
      when: { system, ...accountReadConditions },
      allow: true,
    });
}
