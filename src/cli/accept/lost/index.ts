// Lists what a restore has lost and a person must redo, from the store that it replaced. Also says what is not known.

import { textAt } from "../../../core/json/json.ts";
import type { AuditCode, AuditRecord } from "../../../core/records/audit.ts";
import { parseRestore, type StoreRestore } from "../../../core/records/store-restore.ts";
import { visible } from "../../../core/text/visible.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import { readEntriesFrom, readEntry, readSetting } from "../../../store/backup/open-records.ts";
import { type StoreReader, type StoreReaders, storeReaders } from "../../../store/backup/replaced.ts";
import { storeReadersOn } from "../../../store/postgres/replaced.ts";
import { withOwnConnection } from "../../../store/postgres/single-connection.ts";
import type { AcceptContext } from "../submit.ts";
import type { Comparison } from "./comparison.ts";
import { lostGrants } from "./grants.ts";
import { lostFreezes, lostHalts } from "./halts.ts";
import { comparePasskeys, type RestoredPasskeys } from "./passkeys.ts";
import { lostReturns, lostUndos } from "./returns.ts";

interface Section {
  readonly title: string;
  readonly list: (comparison: Comparison) => Promise<readonly string[]>;
  /** The audit log entries that are shown if the records can't be read. */
  readonly codes: readonly AuditCode[];
}

const sections: readonly Section[] = [
  { title: "Halts", list: lostHalts, codes: ["setting.changed"] },
  { title: "Freezes", list: lostFreezes, codes: ["setting.changed"] },
  { title: "Returns", list: lostReturns, codes: ["execution.claimed", "undo.ended"] },
  { title: "Drills, canaries and suspensions", list: lostUndos, codes: ["execution.claimed", "undo.ended"] },
  { title: "Grants", list: lostGrants, codes: ["grant.activated", "grant.ended"] },
];

const maxEntries = 50;
const lookInSlack = "Look for them in the audit channel.";

export function describeLost(context: AcceptContext, restore: StoreRestore, now: number): Promise<string> {
  return withReaders(context, (readers) => describe(readers, restore, now));
}

export function findRestoredPasskeys(context: AcceptContext, restore: StoreRestore): Promise<RestoredPasskeys> {
  return withReaders(context, async (readers) =>
    comparePasskeys(readers.present, await findReplaced(readers, restore)),
  );
}

function withReaders<T>({ config, database }: AcceptContext, read: (readers: StoreReaders) => Promise<T>): Promise<T> {
  return database === null
    ? read(storeReaders(config.dataDirectory))
    : withOwnConnection(database, (client) => read(storeReadersOn(client)));
}

async function describe(readers: StoreReaders, restore: StoreRestore, now: number): Promise<string> {
  const replaced = await findReplaced(readers, restore);
  if (replaced === null)
    return `The store from before the restore is not here, so it is not known which returns, grants, halts and freezes are lost. ${lookInSlack}`;
  const lines = [`Lost, according to the replaced store (${replaced.name}):`];
  for (const section of sections)
    lines.push(...(await describeSection(section, { replaced, present: readers.present, now }, restore)));
  const unreadLog = "Its audit log can't be read, so it is not known how recent this list is.";
  lines.push(await describeCoverage(replaced, restore).catch(() => unreadLog));
  lines.push("No cluster or other system was asked: check the present state before you change it.");
  return lines.map(visible).join("\n");
}

/** A store whose own restore was never accepted has changed nothing. The one before it has the records. */
async function findReplaced(readers: StoreReaders, restore: StoreRestore): Promise<StoreReader | null> {
  const hasTime = !Number.isNaN(new Date(restore.at).getTime());
  const replaced = restore.isDetected === true || !hasTime ? null : await readers.replacedAt(restore.at);
  if (replaced === null) return null;
  const earlier = parseRestore(await readSetting(replaced, "restored").catch(() => null));
  const wasUnused = earlier !== null && earlier.acceptedAt === undefined && earlier.at < restore.at;
  return wasUnused ? findReplaced(readers, earlier) : replaced;
}

/** The error is not shown, because it may quote a damaged record. */
async function describeSection(
  { title, list, codes }: Section,
  comparison: Comparison,
  restore: StoreRestore,
): Promise<readonly string[]> {
  const items = await list(comparison).catch(() => null);
  if (items !== null) return [`${title}:${items.length === 0 ? " none." : ""}`, ...items.map((item) => `- ${item}`)];
  const entries = await readEntriesFrom(comparison.replaced, restore.entries, codes).catch(() => []);
  const which = entries.length > maxEntries ? `The last ${maxEntries} of ${entries.length}` : "The";
  const tail = entries.length === 0 ? "" : ` ${which} lost entries that may be about them:`;
  return [
    `${title}: not known, because their records can't be read. ${lookInSlack}${tail}`,
    ...entries.slice(-maxEntries).map(formatEntry),
  ];
}

function formatEntry({ seq, code, request, details }: AuditRecord): string {
  const facts = ["setting", "item", "role", "where"].map((key) => textAt(details, key));
  return `- #${seq} ${[code, request ?? "", ...facts].filter((fact) => fact !== "").join(", ")}`;
}

async function describeCoverage(replaced: StoreReader, { entries, head, loss }: StoreRestore): Promise<string> {
  const last = await readEntry(replaced, "last");
  if (last === undefined || (await readEntry(replaced, entries - 1))?.hash !== head)
    return `Its audit log lacks the backup's last entry, so this list may be out of date, and others may be lost. ${lookInSlack}`;
  const end = `Its audit log ends with #${last.seq} at ${plainTime(last.at)}.`;
  const signed = loss?.signed ?? 0;
  return signed <= last.seq + 1
    ? end
    : `${end} A checkpoint goes up to #${signed - 1}, so others may be lost. ${lookInSlack}`;
}
