// Sets up recorded shells: checks what they need, and adds their role.
import { at } from "../../core/json/json.ts";
import { UsageError } from "../args.ts";
import type { Draft } from "./draft.ts";

const role = { name: "recorded-shell", title: "Open a shell that is recorded", recorded: true, maxFor: "1h" };

export const recordedRoleStep = `Add to access.roles: ${JSON.stringify(role)}`;

export function requireShellSetup({ config }: Draft): void {
  if (at(config.json, "identity") === undefined)
    throw new UsageError("Recorded shells need sign-in. First run: countersign init --add sign-in");
  if (at(config.json, "agents") === undefined)
    throw new UsageError(
      "Recorded shells need the section “agents”, through which a terminal reaches the bot: docs/integrations/agents.md#let-agents-in",
    );
}

export function addRecordedRole({ config }: Draft): void {
  if (at(config.json, "access") === undefined) config.set(["access", "admins"], "approvers");
  config.addNamed(["access", "roles"], role);
}
