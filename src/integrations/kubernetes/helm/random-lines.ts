// Finds the passwords and keys that a chart draws at random in an installation, and masks them so that renders compare.
// Approvers never see a Secret's values, so they approve the same whichever ones are drawn.

import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { fingerprintOf } from "./content.ts";
import { checksumLine } from "./same-render.ts";

interface Line {
  readonly text: string;
  /** The file that it comes from. */
  readonly template: string;
  /** The line with a placeholder for its value, or null if that may not be random. */
  readonly masked: string | null;
  readonly secretKey?: string;
}

export interface Randomness {
  readonly lines: readonly number[];
  readonly secretKeys: readonly string[];
  /** The templates that differ in anything else. */
  readonly unstable: readonly string[];
}

export function compareRenders(first: JsonObject, second: JsonObject): Randomness {
  const [one, other] = [allLines(first), allLines(second)];
  const differing = one.flatMap((line, index) => (line.text === other[index]?.text ? [] : [{ ...line, index }]));
  const unstable = differing.filter(({ masked, index }) => masked === null || masked !== other[index]?.masked);

  // After a line more or less, all later ones differ.
  const blamed = one.length === other.length ? unstable : [...unstable, ...other.slice(one.length)].slice(0, 1);
  return {
    lines: differing.map(({ index }) => index),
    secretKeys: [...new Set(differing.flatMap(({ secretKey }) => secretKey ?? []))],
    unstable: [...new Set(blamed.map(({ template }) => template))],
  };
}

/** The release with only the hooks that an installation runs, and with placeholders on these lines. */
export function withPlaceholders(release: JsonObject, lines: readonly number[]): JsonObject {
  const random = new Set(lines);
  let index = 0;
  const mask = (source: JsonObject): JsonObject => {
    const texts = linesOf(source).map(({ text, masked }) => (random.has(index++) ? (masked ?? text) : text));
    return { ...source, manifest: texts.join("\n") };
  };
  return { ...mask(release), hooks: installHooks(release).map(mask) };
}

export const installFingerprint = (release: JsonObject, lines: readonly number[], key: Uint8Array): string =>
  fingerprintOf(withPlaceholders(release, lines), key);

/** Any other hook is approved with the command that runs it. */
function installHooks(release: JsonObject): readonly JsonObject[] {
  return listAt(release, "hooks")
    .map((hook) => mapAt(hook))
    .filter((hook) => listAt(hook, "events").some((event) => event === "pre-install" || event === "post-install"));
}

const allLines = (release: JsonObject): readonly Line[] => [release, ...installHooks(release)].flatMap(linesOf);

const secretValueLine = /^( +["']?([\w.-]+)["']?: +)(["']?)[\w+/=-]+\3\s*$/;
const secretPlaceholder = btoa("drawn at installation");

function linesOf(source: JsonObject): readonly Line[] {
  const documents = textAt(source, "manifest").split(/\n(?=---)/);
  return documents.flatMap((document) => {
    const template = /^# Source: (.*)/m.exec(document)?.[1] ?? textAt(source, "path");
    const isSecret = /^kind: *["']?Secret["']?\s*$/m.test(document) && /^apiVersion: *["']?v1\b/m.test(document);
    let field = "";

    return document.split("\n").map((text): Line => {
      field = /^[^\s#][^:]*/.exec(text)?.[0] ?? field;
      const [, beforeValue, secretKey] = secretValueLine.exec(text) ?? [];
      if (isSecret && (field === "data" || field === "stringData") && secretKey !== undefined)
        return { text, template, secretKey, masked: `${beforeValue}${secretPlaceholder}` };

      const beforeChecksum = checksumLine.exec(text)?.[1];
      return { text, template, masked: beforeChecksum === undefined ? null : `${beforeChecksum}(of a random value)` };
    });
  });
}
