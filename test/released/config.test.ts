// Tests that each past release's configuration keys, value types and example keep their meaning.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { verbNames } from "../../src/commands/index.ts";
import { compileSchema } from "../../src/config/compile-schema.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { checkShape } from "../../src/config/validate.ts";
import type { Json, JsonObject } from "../../src/core/json/json.ts";
import { isJsonObject } from "../../src/core/json/json.ts";
import { sections } from "../../src/integrations/index.ts";
import { runCli } from "../cli/capture.ts";
import { documentsOf } from "./documents.ts";
import { releases } from "./releases.ts";

for (const { name, directory, names, text } of releases) {
  test(`${name}: every key of its configuration is taken, with every kind of value`, () => {
    const then = compileSchema<unknown>(names.configSchema);
    const documents = documentsOf(names.configSchema);
    const taken = documents.filter(({ value }) => then(value));
    const tried = new Set(taken.map(({ at }) => at));
    const untried = new Set(documents.map(({ at }) => at).filter((at) => !tried.has(at)));
    assert.deepEqual([...untried], [], "keys without a document that the release took");
    const refused = taken.flatMap(({ at, value }) => {
      const { problems } = checkShape(value, sections);
      return problems.length === 0 ? [] : [`${at}: ${problems.map(({ message }) => message).join(" ")}`];
    });
    assert.deepEqual([...new Set(refused)], []);
  });

  test(`${name}: its example configuration loads, and its cases pass`, async () => {
    const file = (named: string): string => join(directory, named);
    const argv = [
      "policy",
      "test",
      file("countersign.example.test.yaml"),
      "--config",
      file("countersign.example.yaml"),
    ];
    const { code, out, err } = await runCli(argv);
    assert.equal(code, 0, `${out}${err}`);
    assert.match(out, /^All [1-9][0-9]* cases are as expected/);
  });

  test(`${name}: no key of its example is taken and then ignored`, () => {
    const example = parse(text("countersign.example.yaml")) as JsonObject;
    const whole = meaningOf(example);
    assert.notEqual(whole, null);
    const ignored = leavesOf(example).filter((path) => meaningOf(changed(example, path) as JsonObject) === whole);
    assert.deepEqual(
      ignored.map((path) => path.join(".")),
      [],
    );
  });
}

/** What the program makes of it, without the text that it was made of; null when it does not load. */
function meaningOf(value: JsonObject): string | null {
  const config = loadConfig(JSON.stringify(value), "countersign.yaml", { ...verbNames, check: () => [] });
  if (isConfigErrors(config)) return null;
  const { file: _, policySource: __, policy, ...others } = config;
  return JSON.stringify({ ...others, policy: { ...policy, digest: "" } });
}

type Path = readonly (string | number)[];

/** Where a value stands; of several entries of a list with the same keys the first. */
function leavesOf(example: JsonObject): readonly Path[] {
  const found = new Map<string, Path>();
  const walk = (value: Json | undefined, at: Path): void => {
    if (Array.isArray(value)) for (const [index, one] of value.entries()) walk(one as Json, [...at, index]);
    else if (isJsonObject(value)) for (const [key, one] of Object.entries(value)) walk(one, [...at, key]);
    else {
      const named = at.filter((step) => typeof step === "string").join(".");
      if (!found.has(named)) found.set(named, at);
    }
  };
  walk(example, []);
  return [...found.values()];
}

/** The same with another value of the same kind there. */
function changed(value: Json | undefined, [step, ...rest]: Path): Json {
  if (Array.isArray(value)) return value.map((one: Json, index) => (index === step ? changed(one, rest) : one));
  if (isJsonObject(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [key, key === step ? changed(one, rest) : one]),
    );
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value + 1;
  const text = String(value);
  return /^[0-9]+[smhd]$/.test(text) ? `${Number.parseInt(text, 10) + 1}${text.slice(-1)}` : `${text}x`;
}
