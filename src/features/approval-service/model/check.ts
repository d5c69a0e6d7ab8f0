// Verifies a signed statement of the approval service, with public keys alone.

import { compactVerify, decodeProtectedHeader, importJWK, type JWK } from "jose";
import { type Json, type JsonObject, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import { headerType } from "./keys.ts";
import { displayValue } from "./strict-json.ts";

export interface ExpectedStatement {
  /** The members of one or several key sets. */
  readonly keys: readonly Json[];
  /** The expected value of each claim. */
  readonly claims: Readonly<Record<string, string | undefined>>;
  readonly now: number;
  /**
   * Whether the user chose `now`. Only then is a time before the signing an error: a machine's clock may just be slow.
   */
  readonly isChosen?: boolean;
}

export type Verdict =
  | { readonly kind: "approved" | "not-approved"; readonly claims: JsonObject }
  | { readonly kind: "invalid"; readonly why: string };

const invalid = (why: string): Verdict => ({ kind: "invalid", why });

export async function checkStatement(
  jws: string,
  { keys, claims: expected, now, isChosen }: ExpectedStatement,
): Promise<Verdict> {
  const signed = await verifySignature(jws, keys);
  if (signed.kind === "invalid") return signed;
  for (const [name, expectedValue] of Object.entries(expected)) {
    const given = textAt(signed.claims, name);
    if (expectedValue !== undefined && given !== expectedValue)
      return invalid(
        `It is for something else: its ${name} is “${displayValue(given)}”, not “${displayValue(expectedValue)}”.`,
      );
  }
  const signedAt = numberAt(signed.claims, 0, "iat") * 1_000;
  if (signed.kind === "approved" && isChosen === true && now < signedAt)
    return invalid(`It was signed only at ${new Date(signedAt).toISOString()}, after the time of --at.`);
  const expiresAt = numberAt(signed.claims, 0, "exp") * 1_000;
  if (signed.kind === "approved" && now >= expiresAt)
    return invalid(`It expired at ${plainTime(expiresAt)}. Ask again.`);
  return signed;
}

async function verifySignature(jws: string, keys: readonly Json[]): Promise<Verdict> {
  const { kid = "", typ } = parseHeader(jws);
  const purpose = (["approval", "refusal"] as const).find(
    (candidate) => typ === headerType(candidate) && kid.startsWith(`${candidate}-`),
  );
  if (purpose === undefined)
    return invalid("It is not a statement of Countersign. Give the value of “statement” alone.");
  const key = keys.find((candidate) => textAt(candidate, "kid") === kid);
  if (key === undefined && purpose === "refusal")
    return invalid("It is not an approval. To check what it says, add the keys of refusal-jwks.json.");
  if (key === undefined) return invalid(`Its key “${displayValue(kid)}” is not among the given keys.`);
  let claims: JsonObject;
  try {
    const { payload } = await compactVerify(jws, await importJWK(key as JWK, "EdDSA"), { algorithms: ["EdDSA"] });
    claims = mapAt(tryJson(Buffer.from(payload).toString("utf8")));
  } catch {
    return invalid("Its signature is wrong: the statement or the key was changed.");
  }
  if ((claims.decision === "approved") !== (purpose === "approval")) return invalid("Its key is not for its decision.");
  return { kind: purpose === "approval" ? "approved" : "not-approved", claims };
}

function parseHeader(jws: string): { readonly kid?: string; readonly typ?: string } {
  try {
    const header = decodeProtectedHeader(jws) as Json;
    return { kid: textAt(header, "kid"), typ: textAt(header, "typ") };
  } catch {
    return {};
  }
}
