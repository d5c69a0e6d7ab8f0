// Detects missing keys in the data directory, explains the loss, and reads an operator's consent to new keys.

import { existsSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { readCopiedLine } from "../text/decode-text.ts";
import { acceptCommandWhileDown } from "./accept-command.ts";

/** `audit.vkey` is not listed, because it is recreated from its private key. */
export const keyNames = ["requests.key", "secret-tags.key", "audit.pem"] as const;
export type KeyName = (typeof keyNames)[number];

/** The keys of a store that has no request yet. A first start that was interrupted made no others. */
export const firstKeys: readonly KeyName[] = ["requests.key", "audit.pem"];

export interface KeyLocation {
  /** The data directory. The keys are in its `keys/` folder. */
  readonly directory: string;
  /** Several replicas write the store, each with the same keys. */
  readonly isShared: boolean;
}

/** The consequence of replacing each key. */
const costs: Readonly<Record<KeyName, string>> = {
  "requests.key":
    "statements get new keys, and without the old key's file waiting requests, tokens, recordings and the old values of undos and returns can't be read any more",
  "secret-tags.key": "votes on plans that hold Secrets no longer count",
  "audit.pem": "nothing is changed until a person also accepts that another key signs the audit log",
};

/** The file in which an operator accepts that a store continues with new keys. */
export const acceptKeysFile = (directory: string): string => join(directory, "accept-keys");

export const acceptKeysLine = (names: readonly KeyName[]): string => `accept new ${names.join(" ")}`;

export const acceptKeysCommand = (names: readonly KeyName[]): string =>
  acceptCommandWhileDown(`keys ${names.join(" ")}`);

export const costOfNewKeys = (names: readonly KeyName[]): string =>
  names.map((name) => `with a new ${name}, ${costs[name]}`).join("; ");

export function missingKeys(directory: string, names: readonly KeyName[]): readonly KeyName[] {
  return names.filter((name) => !existsSync(join(directory, "keys", name)));
}

/** Returns the content of the accept-keys file, or null if it is missing. Throws if it is not text. */
function readAcceptance(directory: string): string | null {
  const file = acceptKeysFile(directory);
  return existsSync(file) ? readCopiedLine(readFileSync(file), file) : null;
}

/** Returns the keys whose replacement a person accepted. Empty if the file is missing or says anything else. */
export function acceptedKeys(directory: string): readonly KeyName[] {
  const [accept, second, ...named] = (readAcceptance(directory) ?? "").split(/[\s,]+/);
  if (accept !== "accept" || second !== "new") return [];
  const known = keyNames.filter((name) => named.includes(name));
  return known.length === new Set(named).size ? known : [];
}

/** Call it once the acceptance is recorded, so that it does not count for a later loss. */
export function useUpAcceptance(directory: string): void {
  renameSync(acceptKeysFile(directory), `${acceptKeysFile(directory)}.done`);
}

/**
 * Checks a store that was written with these keys. Throws with instructions if one is missing and no replacement was
 * accepted.
 */
export function mustHaveKeys(location: KeyLocation, names: readonly KeyName[]): void {
  const accepted = acceptedKeys(location.directory);
  const missing = missingKeys(location.directory, names);
  if (missing.some((name) => !accepted.includes(name))) throw new Error(missingText(location, missing));
}

function missingText(location: KeyLocation, missing: readonly KeyName[]): string {
  return `${lostText(location, missing)} ${putBackText(location, missing)}`;
}

export function lostText({ directory }: Pick<KeyLocation, "directory">, missing: readonly KeyName[]): string {
  const files = missing.map((name) => join(directory, "keys", name)).join(", ");
  const [are, them] = missing.length === 1 ? ["is", "it"] : ["are", "them"];
  return `${files} ${are} missing, and the store was written with ${them}.`;
}

export function putBackText(location: KeyLocation, names: readonly KeyName[]): string {
  const where = location.isShared
    ? "from another replica, which has the same keys, or from the saved keys"
    : "from the saved keys";
  const ifUnsaved = location.isShared ? "If no replica has them and none were saved" : "If none were saved";
  const accept = `run ${acceptKeysCommand(names)}, and start the bot again`;
  return `Put ${names.join(", ")} back ${where}. ${ifUnsaved}: ${accept}; ${costOfNewKeys(names)}.${formatAcceptanceMismatch(location, names)}`;
}

/** Explains an accept-keys file that exists but does not cover these keys. Otherwise returns "". */
export function formatAcceptanceMismatch({ directory }: KeyLocation, names: readonly KeyName[]): string {
  const message = readAcceptance(directory);
  const accepted = acceptedKeys(directory);
  if (message === null || names.every((name) => accepted.includes(name))) return "";
  // Long words are masked, in case somebody pasted a key into the file.
  const shown = message.replace(/\S{30,}/g, "…").slice(0, 100);
  return ` Now accept-keys says “${shown}”, and must say “${acceptKeysLine(names)}” and nothing else.`;
}
