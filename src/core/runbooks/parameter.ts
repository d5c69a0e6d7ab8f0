// Validates and normalises one value against the schema of its runbook parameter.
import { RE2JS } from "re2js";
import { errorMessage } from "../text/error-message.ts";
import type { Parameter } from "./runbook.ts";

/** The limit if the schema has no `maxLength`. */
const defaultMaxLength = 1_000;
/**
 * Values end up in shells, paths and PromQL. Without `enum` or `pattern`, no character that is special there is
 * allowed.
 */
const plainWord = /^[A-Za-z0-9._:/@+][A-Za-z0-9._:/@+-]*$/;
/** Includes curly quotes, because a command turns them into straight ones. */
const forbiddenText = /\{\{|["“”„‟«»″\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;
const decimal = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

/**
 * Gives each value one spelling, so that “00” can't bypass a rule about “0”. Text that is not of the type is not
 * converted.
 */
export function canonicalValue({ type }: Parameter, text: string): string {
  if (type === "string") return text;
  if (type === "boolean") return text.toLowerCase();
  return decimal.test(text) ? String(Number(text)) : text;
}

/** Returns what is wrong with the value, to complete “It …”, or null if it is valid. */
export function checkParameterValue(parameter: Parameter, text: string): string | null {
  const value = canonicalValue(parameter, text);
  const choices = parameter.enum?.map(String);
  if (choices?.includes(value) === false) return `must be one of ${choices.join(", ")}`;
  if (parameter.type === "boolean") return value === "true" || value === "false" ? null : "must be true or false";
  return parameter.type === "string" ? checkText(parameter, value) : checkNumber(parameter, value);
}

function checkNumber({ type, minimum, maximum }: Parameter, text: string): string | null {
  const value = decimal.test(text) ? Number(text) : Number.NaN;
  if (type === "integer" && !Number.isSafeInteger(value)) return "must be a whole number";
  if (!Number.isFinite(value)) return "must be a number";
  if (minimum !== undefined && value < minimum) return `must be at least ${minimum}`;
  return maximum !== undefined && value > maximum ? `must be at most ${maximum}` : null;
}

function checkText(parameter: Parameter, text: string): string | null {
  const { pattern, minLength = 0, maxLength = defaultMaxLength } = parameter;
  const { length } = [...text];
  if (forbiddenText.test(text)) return "can't hold {{, double quotes or control characters";
  if (length < minLength) return `must have at least ${minLength} characters`;
  if (length > maxLength) return `must have at most ${maxLength} characters`;
  if (pattern !== undefined) return RE2JS.compile(pattern).matcher(text).find() ? null : `must match ${pattern}`;
  if (parameter.enum !== undefined || plainWord.test(text)) return null;
  return text === "" ? "can't be empty" : "takes only letters, digits and ._:/@+- and can't start with a dash";
}

/** Returns RE2's error for an invalid pattern, or null. */
export function checkPatternSyntax(pattern: string): string | null {
  try {
    RE2JS.compile(pattern);
    return null;
  } catch (error) {
    return errorMessage(error);
  }
}
