// Parses and validates the body of `POST /approvals`. Unknown fields and values over the limits are refused.
import { canonicalJson, digestOf } from "../../../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { callerRisks } from "../../../core/records/statement.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { nearest } from "../../../core/text/nearest.ts";
import { visible } from "../../../core/text/visible.ts";
import { displayValue, readStrictJson, refuseJson } from "./strict-json.ts";

export const approvalBodyLimits = {
  bodyBytes: 65_536,
  parameterBytes: 16_384,
  depth: 10,
  values: 500,
  keyLength: 128,
  authors: 10,
} as const;

export interface ApprovalBody {
  readonly action: string;
  readonly title: string;
  readonly who: string;
  readonly authors: readonly string[];
  readonly risk: string;
  readonly parameters: JsonObject;
  /** The caller's own digest, or else the digest of the parameters. */
  readonly digest: string;
  readonly reason: string | null;
  readonly callback: string | null;
  /** The whole body. */
  readonly body: JsonObject;
}

interface Field {
  readonly is: string;
  readonly fits: (value: Json) => boolean;
}

const textField = (is: string, fits: (text: string) => boolean): Field => ({
  is,
  fits: (value) => typeof value === "string" && fits(value),
});
const isPerson = (value: Json) => typeof value === "string" && value !== "" && value.length <= 500;

const requiredFields = ["action", "title", "who", "risk"];
const fields: Readonly<Record<string, Field>> = {
  action: textField("a name of up to 128 letters, digits and . _ : / -", (text) => /^\w[\w.:/-]{0,127}$/.test(text)),
  // With the caller's name before it, it must fit Slack's heading of 150 characters.
  title: textField(
    "one line of up to 90 visible characters",
    (text) => text.trim() !== "" && text.length <= 90 && visible(text) === text,
  ),
  who: { is: "a Slack member id, ISSUER#SUB or github:LOGIN", fits: isPerson },
  risk: textField(callerRisks.join(" or "), (text) => callerRisks.some((risk) => risk === text)),
  parameters: { is: "a JSON object", fits: isJsonObject },
  digest: textField("sha256: and 64 hex digits in lower case", (text) => /^sha256:[0-9a-f]{64}$/.test(text)),
  reason: textField("a string of up to 500 characters", (text) => text.length <= 500),
  authors: {
    is: `a list of up to ${approvalBodyLimits.authors} people, written like “who”`,
    fits: (value) => Array.isArray(value) && value.length <= approvalBodyLimits.authors && value.every(isPerson),
  },
  callback: textField("one of the caller's configured addresses", (text) => text !== "" && text.length <= 400),
};

export function readApprovalBody(text: string): ApprovalBody | Refusal {
  const read = readStrictJson(text, "The body", approvalBodyLimits.depth + 1);
  if (isRefusal(read)) return read;
  if (!isJsonObject(read.value))
    return refuseJson("The body is not a JSON object.", `Send one with ${requiredFields.join(", ")}.`);
  // Typed clients write null for what is left out.
  const body = Object.fromEntries(Object.entries(read.value).filter(([, value]) => value !== null));
  const parameters = isJsonObject(body.parameters) ? body.parameters : {};
  return (
    checkFields(body) ??
    checkSize(parameters) ?? {
      body,
      parameters,
      action: textAt(body, "action"),
      title: textAt(body, "title"),
      who: textAt(body, "who"),
      authors: listAt(body, "authors").map(String),
      risk: textAt(body, "risk"),
      digest: textAt(body, "digest") || digestOf(parameters),
      reason: textAt(body, "reason") || null,
      callback: textAt(body, "callback") || null,
    }
  );
}

function checkFields(body: JsonObject): Refusal | null {
  const names = Object.keys(fields);
  for (const [name, value] of Object.entries(body)) {
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (field === undefined) {
      const [near] = nearest(name.slice(0, 40).toLowerCase(), names);
      const hint = near === undefined ? `The fields are ${names.join(", ")}.` : `Did you mean “${near}”?`;
      return refuseJson(`The body has the unknown field “${displayValue(name)}”.`, hint);
    }
    if (!field.fits(value))
      return refuseJson(`“${name}” can't be ${displayValue(JSON.stringify(value))}.`, `Send ${field.is}.`);
  }
  const missing = requiredFields.find((name) => body[name] === undefined);
  if (missing === undefined) return null;
  return refuse("missing-argument", `The body has no “${missing}”.`, `Send ${fields[missing]?.is}.`);
}

/** Each value is shown with its whole path, so many values under long keys would make a huge text. */
function checkSize(parameters: JsonObject): Refusal | null {
  const { values, keyLength } = measureJson(parameters);
  const sizes = [
    [Buffer.byteLength(canonicalJson(parameters)), approvalBodyLimits.parameterBytes, "bytes"],
    [values, approvalBodyLimits.values, "values"],
    [keyLength, approvalBodyLimits.keyLength, "characters in a key"],
  ] as const;
  const exceeded = sizes.find(([size, limit]) => size > limit);
  if (exceeded === undefined) return null;
  return refuseJson(
    `The parameters have ${exceeded[0]} ${exceeded[2]}, and the limit is ${exceeded[1]}.`,
    "Send what approvers must read, and the SHA-256 of the whole as “digest”.",
  );
}

function measureJson(value: Json): { readonly values: number; readonly keyLength: number } {
  let [values, keyLength] = [0, 0];
  for (const [key, child] of typeof value === "object" && value !== null ? Object.entries(value) : []) {
    const inner = measureJson(child);
    values += inner.values;
    keyLength = Math.max(keyLength, key.length, inner.keyLength);
  }
  return { values: Math.max(values, 1), keyLength };
}

export function checkIdempotencyKey(key: string): Refusal | null {
  if (/^[\x21-\x7e]{1,200}$/.test(key)) return null;
  return refuseJson(
    `The Idempotency-Key can't be “${displayValue(key)}”.`,
    "Send 1 to 200 ASCII characters without spaces.",
  );
}
