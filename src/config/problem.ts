// Types and formatting for configuration errors: the location, the value found and the expected value.

import type { ConfigError } from "../core/config/config.ts";
import type { Problem } from "../core/config/settings.ts";
import type { Json } from "../core/json/json.ts";
import { pathText } from "../core/json/path-text.ts";
import { maskFields } from "../core/secrets/secret-fields.ts";
import { isHarmless, isPlainName, isSecretName } from "../core/secrets/secret-names.ts";
import { redact } from "../core/secrets/secrets.ts";

export type { Problem };
export type Path = Problem["path"];

export interface ConfigErrors {
  readonly kind: "config-errors";
  readonly errors: readonly ConfigError[];
}

/** Adds the file and line to each problem, and sorts them by line. */
export function errorsAt(
  lineOf: (path: Path) => number,
  file: string,
  problems: readonly (Problem & { readonly line?: number })[],
): ConfigErrors {
  const errors = problems.map(withoutSecret).map(({ path, message, actual, line }) => ({
    file,
    line: line ?? lineOf(path),
    path: pathText(path),
    actual: actual ?? "",
    message,
  }));
  return { kind: "config-errors", errors: errors.sort((a, b) => a.line - b.line) };
}

/** Masks secrets, because people paste a token where the name of its variable belongs, and write passwords into URLs. */
function withoutSecret<P extends Problem>(problem: P): P {
  const { path, message, actual = "" } = problem;
  const key = String(path.at(-1) ?? "").replace(/(?:Env|File)$/, "");
  const value = actual.replace(/^"|["…]$/g, "");
  const isSecret = isSecretName(key) && !isPlainName(value) && !isHarmless(value);
  if (isSecret) return { ...problem, message: redact(message.replaceAll(value, "***")), actual: "***" };
  return { ...problem, message: redact(message), actual: redact(actual) };
}

/** One line per error, as compilers print them, so that editors and terminals can jump to it. */
export function renderConfigErrors({ errors }: ConfigErrors): string {
  return errors.map(errorText).join("\n");
}

export function errorText({ file, line, path, message }: ConfigError): string {
  return `${file}:${line}: ${path === "" ? "" : `${path}: `}${message}`;
}

/** The value as JSON, at most 80 characters of it. */
export function formatConfigValue(value: unknown): string {
  // Mask before cutting, because half a secret matches no pattern.
  const text = value === undefined ? "nothing" : JSON.stringify(maskFields(value as Json, () => "***"));
  return text.length > 80 ? `${text.slice(0, 79)}…` : text;
}
