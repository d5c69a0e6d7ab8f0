// Builds, signs and parses `log.pruned` records. Only the audit log's key can make a removal valid.
// Otherwise somebody who can write the database could invent a pruning, and the next checkpoint would cover it.

import { canonicalJson } from "../../core/json/digest.ts";
import { type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { openNote, type Signer, signNote, type Verifier } from "../note.ts";
import { Frontier } from "../tree-verify.ts";
import { countInSpans, parseSpans, type Span, spanNumbers, spanText } from "./spans.ts";

export interface Pruning {
  /** The sequence number of the `log.pruned` record. */
  readonly seq: number;
  readonly spans: readonly Span[];
  readonly requests: readonly string[];
  /** Other rows that expired before this time are deleted too; null for none. */
  readonly othersBefore: number | null;
  /** The Merkle root (RFC 9162) over only the pruned records' leaves, in order, as `sha256:` and hex. */
  readonly root: string;
  /** `NAME+ID` of the key that signed it. */
  readonly key: string;
}

/** Further details of a pruning: why, under which policy, and where the content is archived. */
export type PruningReasons = JsonObject;

/** Builds and signs the details of a `log.pruned` record. */
export function pruningDetails(
  input: {
    readonly spans: readonly Span[];
    readonly requests: readonly string[];
    readonly leafAt: (seq: number) => Buffer;
    readonly reasons: PruningReasons;
  },
  signer: Signer,
): JsonObject {
  const { spans, requests, leafAt, reasons } = input;
  const unsigned = {
    ...reasons,
    records: spans.map(spanText),
    count: countInSpans(spans),
    root: rootOver(spans, leafAt),
    requests: [...requests],
    key: `${signer.name}+${signer.id}`,
  };
  const note = signNote(signedText(unsigned, signer.name), signer);
  return { ...unsigned, signature: note.trimEnd().slice(note.trimEnd().lastIndexOf(" ") + 1) };
}

/** Parses a pruning's record, or says why it is invalid. Returns null for any other record. */
export function readPruning(record: AuditRecord): Pruning | { readonly wrong: string } | null {
  if (record.code !== "log.pruned" || record.outcome !== "ok") return null;
  const { details } = record;
  const spans = parseSpans(listAt(details, "records"));
  if (spans === null) return { wrong: "does not name the entries that it covers" };
  if ((spans.at(-1)?.[1] ?? -1) >= record.seq) return { wrong: "names entries newer than itself" };
  if (numberAt(details, -1, "count") !== countInSpans(spans)) return { wrong: "has a wrong count" };
  const requests = listAt(details, "requests").map(String);
  const before = numberAt(details, Number.NaN, "others", "before");
  const othersBefore = Number.isSafeInteger(before) ? before : null;
  return { seq: record.seq, spans, requests, othersBefore, root: textAt(details, "root"), key: textAt(details, "key") };
}

/** Whether the key signed exactly these details. */
export function isSignedBy({ details }: AuditRecord, verifier: Verifier): boolean {
  const { signature, ...unsigned } = details;
  const text = signedText(unsigned, verifier.name);
  return openNote(`${text}\n— ${verifier.name} ${String(signature)}\n`, verifier).kind === "signed";
}

function rootOver(spans: readonly Span[], leafAt: (seq: number) => Buffer): string {
  const frontier = new Frontier();
  for (const seq of spanNumbers(spans)) frontier.append(leafAt(seq));
  return rootText(frontier);
}

export function rootText(frontier: Pick<Frontier, "root">): string {
  return `sha256:${frontier.root().toString("hex")}`;
}

/** The first line is not a log's name, so the text can't be mistaken for a checkpoint. */
function signedText(unsigned: JsonObject, logName: string): string {
  return `countersign.dev/pruning/v1\n${logName}\n${canonicalJson(unsigned)}\n`;
}
