// The audit log's hash chain: each record holds the previous record's hash and a hash of its own content.

import { canonicalJson, type Digest, digestOfText } from "../core/json/digest.ts";
import type { AuditEvent, AuditRecord } from "../core/records/audit.ts";

/** The end of a log: its number of records, and the newest one's hash ("" for an empty log). */
export interface ChainHead {
  readonly size: number;
  readonly hash: string;
}

/** The `previous` hash of the first record. */
export const chainStart = `sha256:${"0".repeat(64)}` as Digest;

export const emptyChain: ChainHead = { size: 0, hash: "" };

export interface HashedRecord {
  readonly record: AuditRecord;
  /** The record's canonical JSON (RFC 8785): the line of an export, and the data of the tree's leaf. */
  readonly line: string;
}

/** Turns the event into the log's next record. Pure: the same arguments give the same record. */
export function buildRecord(event: AuditEvent, previous: ChainHead, at: number): AuditRecord {
  return hashRecord(event, previous, at).record;
}

export function hashRecord(event: AuditEvent, previous: ChainHead, at: number): HashedRecord {
  const { code, outcome, actor, request, version, digest, channel, details } = event;
  const unhashed = {
    code,
    outcome,
    actor,
    request,
    version,
    digest,
    channel,
    details,
    seq: previous.size,
    at,
    previous: previous.size === 0 ? chainStart : (previous.hash as Digest),
  };
  const text = toText(unhashed);
  const hash = digestOfText(text);
  return { record: { ...unhashed, hash }, line: withHash(text, hash) };
}

/** Recomputes a record's hash and its canonical line. Throws on values that are not JSON. */
export function rehashRecord(record: AuditRecord): { readonly hash: Digest; readonly line: string } {
  const { hash: _, ...unhashed } = record;
  const text = toText(unhashed);
  const hash = digestOfText(text);
  return { hash, line: withHash(text, hash) };
}

function toText(value: object): string {
  return canonicalJson(value as Parameters<typeof canonicalJson>[0]);
}

/**
 * Puts the hash where RFC 8785's order of keys has it, right before `outcome`, without sorting everything once more. Only
 * `previous`, `request`, `seq` and `version` follow, and none of them can hold that text.
 */
function withHash(text: string, hash: Digest): string {
  const place = text.lastIndexOf(',"outcome":');
  return `${text.slice(0, place)},"hash":"${hash}"${text.slice(place)}`;
}
