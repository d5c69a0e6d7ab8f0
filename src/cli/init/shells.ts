// Sets up recorded shells: checks what they need, and adds their role.
import { at, listAt, textAt } from "../../core/json/json.ts";
import { UsageError } from "../args.ts";
import type { Draft } from "./draft.ts";

const role = { name: "recorded-shell", title: "Open a shell that is recorded", recorded: true, maxFor: "1h" };

export const recordedRoleStep = `Add to access.roles: ${JSON.stringify(role)}`;

/** Returns those of the clusters in which the bot can open a shell as a person. Throws if something is missing. */
export function listShellClusters({ config }: Draft, chosen: readonly string[]): readonly string[] {
  const clusters = listAt(config.json, "clusters")
    .filter((cluster) => at(cluster, "impersonation") !== undefined)
    .map((cluster) => textAt(cluster, "name"))
    .filter((name) => chosen.includes(name));

  if (at(config.json, "identity") === undefined)
    throw new UsageError("Recorded shells need sign-in. First run: countersign init --add sign-in");
  if (at(config.json, "agents") === undefined)
    throw new UsageError(
      "Recorded shells need the section “agents”, through which a terminal reaches the bot: docs/integrations/agents.md#let-agents-in",
    );
  if (clusters.length === 0)
    throw new UsageError("Recorded shells need a cluster with “impersonation”: docs/operate/kubernetes-rbac.md");
  return clusters;
}

export function addRecordedRole({ config }: Draft): void {
  if (at(config.json, "access") === undefined) config.set(["access", "admins"], "approvers");
  config.addNamed(["access", "roles"], role);
}
