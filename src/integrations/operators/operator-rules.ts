// Checks whether an operator may be registered, changed or deleted.
// The checks are pure: they run at planning, and again inside the compare-and-set.
import { type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { resourceCommand } from "./params.ts";
import { findOperator, listDependents, type RegisteredOperator, type Registry } from "./registry.ts";
import { servesWorkspace } from "./resources.ts";

const maxOperators = 200;

export function checkCanRegister(registry: Registry, next: RegisteredOperator): Refusal | null {
  const others = registry.operators.filter(({ name }) => name !== next.name);
  if (others.length >= maxOperators)
    return refuse(
      "over-limit",
      `${maxOperators} operators are registered. That is the limit.`,
      "List: `/ops operator get`",
    );
  const subjects = ({ types }: RegisteredOperator) => types.flatMap(({ command, query }) => [command, query]);
  for (const other of others) {
    const shared = subjects(other).find((subject) => subjects(next).includes(subject));
    if (shared !== undefined)
      return refuse(
        "duplicate-object",
        `The subject ${shared} belongs to the operator ${other.name}.`,
        "Give each operator subjects of its own.",
      );
  }
  const routeOf = (operator: RegisteredOperator | null, name: string) => {
    const type = operator?.types.find((entry) => entry.name === name);
    return `${type?.stream} ${type?.command} ${type?.query}`;
  };
  const before = findOperator(registry, next.name);
  const orphaned = listDependents(registry, next.name).filter(
    ([id, [, type]]) => routeOf(before, type) !== routeOf(next, type) || !servesWorkspace(next, id.split("/")[0] ?? ""),
  );
  return checkNoDependents(
    `The operator ${next.name} can't lose a type, a subject or a workspace that is in use`,
    orphaned.map(([id]) => id),
  );
}

/** `listed`: the resources that the operator itself reports. */
export function checkCanDelete(registry: Registry, name: string, listed: readonly string[] = []): Refusal | null {
  const ids = new Set([...listDependents(registry, name).map(([id]) => id), ...listed]);
  return checkNoDependents(`The operator ${name} can't be deleted`, [...ids]);
}

function checkNoDependents(prefix: string, ids: readonly string[]): Refusal | null {
  const [workspace, name] = ids[0]?.split("/") ?? [];
  if (workspace === undefined || name === undefined) return null;
  const idList = `${ids.slice(0, 5).join(", ")}${ids.length > 5 ? ", …" : ""}`;
  return refuse(
    "target-refuses",
    `${prefix}: it has ${counted(ids.length, "dependent resource")} (${idList}).`,
    `Delete ${ids.length === 1 ? "it" : "them"} first: \`/ops ${resourceCommand("delete", { workspace, name })}\``,
  );
}
