// Dry-runs all documents of a manifest, several at a time, and reports all errors together with their lines.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { detailOf, isRefusal, type Refusal, withDetail, withoutDetail } from "../../../core/refusal.ts";
import { visible } from "../../../core/text/visible.ts";
import type { ConflictingDocument } from "./apply-object.ts";
import { withManifestObjects } from "./closed-kinds.ts";
import { conflictRefusal } from "./conflicts.ts";
import type { Entry } from "./entry.ts";
import type { FileObject } from "./file-objects.ts";

/** Each document takes a few calls. More at once would only wait in the API server's queue. */
const concurrency = 8;
/** Nobody fixes more errors than this at once. */
const maxErrorsShown = 10;

export interface ParsedManifest {
  readonly manifests: Manifests;
  readonly text: string;
  readonly documents: readonly FileObject[];
}

interface DocumentError {
  readonly document: FileObject;
  readonly refusal: Refusal;
}

export async function prepareAll(
  cluster: Cluster,
  manifest: ParsedManifest,
  prepare: (object: FileObject) => Promise<Entry | ConflictingDocument | Refusal>,
): Promise<readonly Entry[] | Refusal> {
  const results = await mapConcurrently(manifest.documents, concurrency, async (document) => ({
    document,
    prepared: await prepare(document),
  }));
  const errors = results.flatMap(({ document, prepared }) =>
    isRefusal(prepared) ? [{ document, refusal: prepared }] : [],
  );
  // Report errors first. Ask about field conflicts only when the rest is valid.
  if (errors.length > 0) {
    const combine = (some: readonly DocumentError[]): Promise<Refusal> => combinedRefusal(cluster, some, manifest);
    return withManifestObjects(await combine(errors), { attempts: results, combine });
  }
  const all = results.map(({ prepared }) => prepared);
  const conflicting = all.filter((entry): entry is ConflictingDocument => "conflicts" in entry);
  if (conflicting.length > 0) return conflictRefusal(cluster, conflicting);
  return all.filter((entry): entry is Entry => "after" in entry);
}

/** Joins the errors and hides secret values again, because one document may name a value that another one holds. */
async function combinedRefusal(
  cluster: Cluster,
  errors: readonly DocumentError[],
  manifest: ParsedManifest,
): Promise<Refusal> {
  const messages: string[] = [];
  for (const error of errors.slice(0, maxErrorsShown)) messages.push(await formatError(error, manifest));
  const rest = errors.length - messages.length;
  const { document, refusal } = errors.reduce((earliest) => earliest);
  const first = withoutDetail("field-faults", refusal);
  const message = [...messages, ...(rest > 0 ? [`And ${rest} more.`] : [])].join("\n");
  return withDetail({ kind: "document", name: formatDocument(document) }, { ...first, message: cluster.hide(message) });
}

const formatDocument = ({ index, line }: DocumentError["document"]): string => `Document ${index} (line ${line})`;

const formatObject = ({ place }: FileObject): string => visible(`${place.kind.kind} ${place.name}`);

async function formatError({ document, refusal }: DocumentError, { manifests, text }: ParsedManifest): Promise<string> {
  const where = formatDocument(document);
  const faults = detailOf(refusal, "field-faults")?.faults ?? [];
  if (faults.length === 0) return `${where}, ${formatObject(document)}: ${refusal.message}`;
  const fields = faults.map(({ field }) => field);
  const lines = await manifests.linesOf(text, document.index, fields);
  const message = faults.map(({ field, says }, index) => {
    const line = lines[index] ?? null;
    return `${line === null ? "" : `line ${line}, `}${field} ${says}`;
  });
  return `${where} is invalid: ${message.join("; ")}.`;
}
