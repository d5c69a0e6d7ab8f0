// Tells which kubectl lines a recorded role serves, and turns such a line into that of a recorded shell.

import { formatShellLine } from "../../../../changes/grants/shell-line.ts";
import type { Grant, RoleConfig } from "../../../../core/records/access.ts";
import { isRecordedRole, shellAccess } from "../../../../core/records/recorded-access.ts";
import { type Refusal, refuse } from "../../../../core/refusal.ts";
import { ruleCovers } from "../../../../kubernetes/who-can.ts";
import type { StreamLine } from "../stream-line.ts";

const containerFlag = /^(?:-c|--container)$/;

/** A recorded shell always has a terminal and input, so it is no substitute for a pipe or a redirection. */
function isShellLine({ verb, flags, ending, unsupported }: StreamLine): boolean {
  const has = (letter: string, word: string): boolean =>
    flags.some((flag) => new RegExp(`^(?:-[itq]*${letter}[itq]*|--${word}(?:=true)?)$`).test(flag));
  const isRedirected = ending !== "" || /[<>|]/.test(unsupported ?? "");
  return verb === "exec" && has("i", "stdin") && has("t", "tty") && !isRedirected;
}

/** A role for named pods serves no workload, whose pod is chosen later. */
export function servesPod(role: RoleConfig, namespace: string, pod: string): boolean {
  return isRecordedRole(role) && (role.rules ?? []).some((rule) => ruleCovers(rule, shellAccess(namespace, pod)));
}

/** Roles for named pods come before those for any pod. */
export function narrowestFirst(roles: readonly RoleConfig[]): readonly RoleConfig[] {
  const servesAnyPod = (role: RoleConfig): number => Number(servesPod(role, "", ""));
  return roles.toSorted((a, b) => servesAnyPod(a) - servesAnyPod(b));
}

export function servesShellLine(role: RoleConfig, line: StreamLine, namespace: string): boolean {
  const pod = (line.operands[0] ?? "").replace(/^(?:po|pods?)\//, "");
  return isShellLine(line) && (line.namespace ?? namespace) === namespace && servesPod(role, namespace, pod);
}

export function checkServesShellLine(role: RoleConfig, line: StreamLine, namespace: string): Refusal | null {
  if (servesShellLine(role, line, namespace)) return null;
  return refuse(
    "bad-argument",
    `This grant of ${role.name} is not enough for that line. It serves only kubectl exec -it, in its pods in ${namespace}.`,
    "Send the kubectl line alone, and the bot picks a role.",
  );
}

/** Of kubectl's other flags, only the container means anything to the bot. */
export function toRecordedLine(grant: Grant, { flags, operands, command }: StreamLine): string {
  const container = flags.findLast((_, at) => containerFlag.test(flags[at - 1] ?? ""));
  const target = container === undefined ? operands : [...operands, "-c", container];
  return formatShellLine(grant, { target, command: command.length === 0 ? ["sh"] : command });
}
