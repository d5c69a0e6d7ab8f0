// Recognises an intact line of the audit log from its text, without parsing it. Any other line is left to `entry.ts`.

import { isSurelyCanonical } from "../core/json/canonical-text.ts";
import { digestOfText } from "../core/json/digest.ts";

export interface IntactLine {
  readonly code: string;
  readonly hash: string;
  readonly previous: string;
  readonly seq: number;
}

const hashKey = ',"hash":"';
const hashLength = "sha256:".length + 64;

// In valid JSON, both patterns can only match fields of the record itself, since each reaches to one of its ends.
const firstFields = /^\{"actor":(?:null|\{[^{}]*\}),"at":\d+,"channel":(?:null|"[\w-]*"),"code":"([\w.-]+)"/;
const fieldsAfterHash =
  /^","outcome":"\w+","previous":"([\w:]+)","request":(?:null|"[\w-]+"),"seq":(\d+),"version":\w+\}$/;

/** Returns its fields only if the line is a canonical record that matches its own hash. Null says nothing. */
export function readIntactLine(line: string): IntactLine | null {
  const hashField = line.lastIndexOf(hashKey);
  if (hashField === -1 || !isSurelyCanonical(line)) return null;
  const hashStart = hashField + hashKey.length;
  const hashEnd = hashStart + hashLength;

  const code = firstFields.exec(line)?.[1];
  const [, previous, seq] = fieldsAfterHash.exec(line.slice(hashEnd)) ?? [];
  if (code === undefined || previous === undefined) return null;

  const hash = digestOfText(line.slice(0, hashField) + line.slice(hashEnd + 1));
  return hash === line.slice(hashStart, hashEnd) ? { code, hash, previous, seq: Number(seq) } : null;
}
