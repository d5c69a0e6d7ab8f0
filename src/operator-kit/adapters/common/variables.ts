// Reads an adapter's addresses and credentials from environment variables.
// No error repeats a value: it may be a secret in the wrong variable.
import { readLimited } from "../../../core/files/read-limited.ts";

export type ReadVariable = (variable: string) => string | undefined;

export interface Network {
  readonly privateAddresses: boolean;
  readonly ca?: string;
}

export const networkVariables = {
  PLATFORM_ALLOW_PRIVATE_NETWORK: "Optional. `true` if the platform has a private address, as with a private link.",
  PLATFORM_CA_FILE: "Optional. A file of certificates (PEM) to trust in place of the usual ones.",
};

/** Returns "" if it is not set. The value is trimmed, because one that was read from a file often ends in a newline. */
export function optionalVariable(env: ReadVariable, variable: string): string {
  return env(variable)?.trim() ?? "";
}

export function requiredVariable(env: ReadVariable, variable: string, expected: string, pattern = /^[!-~]+$/): string {
  const value = optionalVariable(env, variable);
  if (value === "") throw new Error(`${variable} is not set. It must hold ${expected}.`);
  if (!pattern.test(value)) throw new Error(`${variable} has the wrong format. It must hold ${expected}.`);
  return value;
}

/** The origin, with no slash at its end. A bare host name means https. */
export function readOrigin(env: ReadVariable, variable: string, fallback = ""): string {
  const value = optionalVariable(env, variable) || fallback;
  const expected = "It must hold an https address with no path and no password.";
  if (value === "") throw new Error(`${variable} is not set. ${expected}`);
  const url = URL.parse(value.includes("://") ? value : `https://${value}`);
  if (url?.protocol !== "https:" || url.pathname !== "/" || url.username !== "" || url.password !== "")
    throw new Error(`${variable} has the wrong format. ${expected}`);
  return url.origin;
}

/** Whether `first` is set. Exactly one must be, because with both nobody could tell whose rights a run has. */
export function isFirstSet(env: ReadVariable, first: string, second: string): boolean {
  const [hasFirst, hasSecond] = [first, second].map((variable) => optionalVariable(env, variable) !== "");
  if (hasFirst && hasSecond) throw new Error(`${first} and ${second} are both set. Keep one of them.`);
  if (!hasFirst && !hasSecond) throw new Error(`Neither ${first} nor ${second} is set. Set one of them.`);
  return hasFirst === true;
}

export function readNetwork(env: ReadVariable): Network {
  const allowPrivate = optionalVariable(env, "PLATFORM_ALLOW_PRIVATE_NETWORK").toLowerCase();
  if (!["", "true", "false"].includes(allowPrivate))
    throw new Error("PLATFORM_ALLOW_PRIVATE_NETWORK must be true or false.");
  const file = optionalVariable(env, "PLATFORM_CA_FILE");
  return { privateAddresses: allowPrivate === "true", ...(file === "" ? {} : { ca: readCertificates(file) }) };
}

function readCertificates(file: string): string {
  const message = "PLATFORM_CA_FILE must name a readable file of certificates (PEM).";
  try {
    const text = readLimited(file).toString();
    if (text.includes("-----BEGIN CERTIFICATE-----")) return text;
  } catch (cause) {
    throw new Error(message, { cause });
  }
  throw new Error(message);
}
