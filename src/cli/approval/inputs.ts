// Reads the input files of `approval ask` and `approval verify`, and prints their verdict.
import { isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import type { Verdict } from "../../features/approval-service/model/check.ts";
import { approvalBodyLimits } from "../../features/approval-service/model/request-body.ts";
import { type ParsedJson, readStrictJson, refuseJson } from "../../features/approval-service/model/strict-json.ts";
import { UsageError } from "../args.ts";
import { readInput } from "../input.ts";

export async function readText(file: string): Promise<string | Refusal> {
  return readInput(file).catch((error: NodeJS.ErrnoException) =>
    refuse("unreadable-file", `${file} can't be read (${error.code}).`, "Check its path."),
  );
}

async function readJsonFile(file: string): Promise<ParsedJson | Refusal> {
  const text = await readText(file);
  return isRefusal(text)
    ? text
    : readStrictJson(text, file === "-" ? "The standard input" : file, approvalBodyLimits.depth);
}

export async function readParameters(file: string | undefined): Promise<{ readonly value: JsonObject } | Refusal> {
  const parsed = file === undefined ? { value: {} } : await readJsonFile(file);
  if (isRefusal(parsed)) return parsed;
  const { value } = parsed;
  return isJsonObject(value)
    ? { value }
    : refuseJson(`${file} is not a JSON object.`, 'Write it like {"version": "2.4"}.');
}

export async function readKeys(files: readonly string[]): Promise<readonly Json[] | Refusal> {
  const keys: Json[] = [];
  for (const file of files) {
    const parsed = await readJsonFile(file);
    if (isRefusal(parsed)) return parsed;
    if (listAt(parsed.value, "keys").length === 0)
      return refuseJson(`${file} holds no keys.`, "Save the answer of GET /approvals/jwks.json in it.");
    keys.push(...listAt(parsed.value, "keys"));
  }
  return keys;
}

/** Rejects empty values too: they come from a variable that a script forgot to set, and must not switch a check off. */
export function requireOptions(values: Readonly<Record<string, unknown>>, names: readonly string[]): void {
  const empty = Object.keys(values).find((name) => [values[name]].flat().includes(""));
  if (empty !== undefined) throw new UsageError(`--${empty} is empty.`);
  const missing = names.filter((name) => values[name] === undefined);
  if (missing.length > 0) throw new UsageError(`It needs ${missing.map((name) => `--${name}`).join(", ")}.`);
}

export const printLine = (line: string): void => void process.stderr.write(`${visible(line)}\n`);

/** Prints the verdict and returns the exit status. */
export function reportVerdict(verdict: Verdict): 0 | 1 | 3 {
  if (verdict.kind === "invalid") {
    printLine(`The statement is not valid. ${verdict.why}`);
    return 1;
  }
  const { claims } = verdict;
  const people = listAt(claims, claims.decision === "denied" ? "denied_by" : "voters").map((person) =>
    textAt(person, "name"),
  );
  const byPeople = people.length === 0 ? "" : ` by ${people.join(", ")}`;
  printLine(`${verdict.kind === "approved" ? "" : "Not approved. "}${claims.jti}: ${claims.decision}${byPeople}.`);
  return verdict.kind === "approved" ? 0 : 3;
}
