// Parses the inputs that a workflow file declares, and validates people's values for them.
// Source: GitHub's workflow syntax, on.workflow_dispatch.
import { at, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { FormField } from "../../core/ports/surface.ts";
import { type Refusal, refuse, refuseValue, withCorrection } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { safeLine } from "./params.ts";

export interface Input {
  readonly name: string;
  readonly type: string;
  readonly description: string;
  readonly isRequired: boolean;
  /** "" where it has no default. */
  readonly fallback: string;
  /** null: any value of its type. */
  readonly choices: readonly string[] | null;
}

/** The bot fills this input with the request's key. In `run-name`, it identifies the run after a lost answer. */
export const markerInput = "countersign_request";

const maxInputs = 25;
const maxFileLength = 200_000;

export async function parseInputs(text: string, file: string): Promise<readonly Input[] | Refusal> {
  const refuseFile = (why: string) =>
    refuse("bad-argument", `${file} can't be started: ${why}.`, "Change the file, or name another branch with --ref.");
  if (text === "" || text.length > maxFileLength) return refuseFile("it is empty or larger than 200 kB");
  const { parse } = await import("yaml");
  let triggers: Json | undefined;
  try {
    // Every value but null stays text, so that the option 1.10 does not become 1.1.
    triggers = at(
      parse(text, { schema: "failsafe", customTags: ["null"], logLevel: "error", uniqueKeys: false }) as Json,
      "on",
    );
  } catch {
    return refuseFile("it is not valid YAML");
  }
  if (![triggers, ...listAt(triggers), ...Object.keys(mapAt(triggers))].includes("workflow_dispatch"))
    return refuseFile("it has no trigger workflow_dispatch");
  const inputs = Object.entries(mapAt(triggers, "workflow_dispatch", "inputs"));
  if (inputs.length > maxInputs) return refuseFile(`it has more than ${maxInputs} inputs`);
  if (inputs.some(([name]) => !/^[A-Za-z_][\w-]{0,63}$/.test(name)))
    return refuseFile("the name of an input is not valid");
  return inputs.map(([name, declared]) => parseInput(name, declared));
}

function parseInput(name: string, value: Json): Input {
  const type = textAt(value, "type") || "string";
  const fallback = textAt(value, "default");
  const input = {
    name,
    type,
    description: safeLine(textAt(value, "description")),
    isRequired: textAt(value, "required").toLowerCase() === "true",
  };
  if (type === "boolean") return { ...input, fallback: fallback.toLowerCase(), choices: ["true", "false"] };
  return {
    ...input,
    fallback,
    choices: type === "choice" ? listAt(value, "options").map((option) => textAt(option)) : null,
  };
}

/** A value extends to the next `key=`. */
export function parseGivenValues(
  text: string,
  inputs: readonly Input[],
  hint: string,
): ReadonlyMap<string, string> | Refusal {
  const pairs = text === "" ? [] : text.split(/ (?=[\w-]{1,64}=)/);
  // `reset_password=true` only looks like a secret.
  const offered = inputs.flatMap(({ name, choices }) => choices?.map((choice) => `${name}=${choice}`) ?? []);
  const freeText = pairs.filter((pair) => !offered.includes(pair)).join(" ");
  if (redact(freeText) !== freeText)
    return refuse(
      "contains-credential",
      "An input seems to contain a credential.",
      "Replace it now: it has been in Slack. Keep the new one in GitHub's secrets.",
    );
  const given = new Map<string, string>();
  for (const pair of pairs) {
    const [, key, value = ""] = /^([\w-]+)=(.*)$/s.exec(pair) ?? [];
    if (key === undefined) return refuseValue(pair, `“${pair}” is not written as key=value.`, hint);
    if (given.has(key)) return refuse("bad-argument", `The input ${key} is given twice.`, hint);
    if (!inputs.some(({ name }) => name === key))
      return withCorrection(
        { placeholder: "INPUT" },
        refuseValue(
          key,
          `The workflow has no input “${key}”. It has ${inputs.map(({ name }) => name).join(", ") || "none"}.`,
          hint,
        ),
      );
    given.set(key, value);
  }
  return given;
}

/** Defaults are written out, so that approvers and rules see them. */
export function resolveValues(
  inputs: readonly Input[],
  given: ReadonlyMap<string, string>,
  hint: string,
): readonly (readonly [string, string])[] | Refusal {
  const values: [string, string][] = [];
  for (const { name, type, choices, fallback, isRequired } of inputs) {
    const value = given.get(name) || fallback;
    if (value === "" && isRequired) return refuse("missing-argument", `The input ${name} is missing.`, hint);
    if (value === "") continue;
    if (choices !== null && !choices.includes(value))
      return refuseValue(
        value,
        `The input ${name} must be one of ${choices.map(safeLine).join(", ")}, not “${value}”.`,
        hint,
      );
    if (type === "number" && !/^-?(0|[1-9]\d*)(\.\d+)?$/.test(value))
      return refuseValue(value, `The input ${name} must be a number, not “${value}”.`, hint);
    values.push([name, value]);
  }
  return values;
}

export function inputField(
  { name, type, description, choices, fallback, isRequired }: Input,
  given: string | undefined,
): FormField {
  // Slack's menus hold 100 options of 75 characters.
  const fitsMenu = choices !== null && choices.length <= 100 && choices.every(({ length }) => length <= 75);
  const menu = fitsMenu ? choices.filter((choice) => choice !== "") : [];
  return {
    name: `${name}=`,
    label: name,
    hint: description || safeLine(type),
    kind: menu.length > 0 ? "choice" : "text",
    choices: menu,
    optional: !isRequired,
    initial: given ?? redact(fallback),
  };
}
