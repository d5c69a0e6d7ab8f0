// `countersign audit export --to`: sends new audit log entries to an external store and saves its position.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { readLines } from "../audit/files.ts";
import { type RefusedRecords, type Shipment, shipLog } from "../audit/shipping.ts";
import type { Lines } from "../audit/verify.ts";
import { parseOptions } from "../core/text/cli-options.ts";
import { UsageError } from "./args.ts";
import { openSink } from "./audit-sinks.ts";

const options = {
  to: { type: "string" },
  state: { type: "string" },
  ca: { type: "string" },
  log: { type: "string" },
} as const;

/** `lines` reads the log of the running bot or of the store. It is called only if --log names no file. */
export async function exportToSink(
  argv: readonly string[],
  lines: () => Lines,
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const { values } = parseOptions({ args: [...argv], options, strict: true });
  const { to, state, ca, log } = values;
  if (to === undefined) throw new UsageError("export --to needs a destination.");
  if (state === undefined)
    throw new UsageError("export --to needs --state FILE: the file that remembers what was sent.");
  const { last: after, refused: earlierRefused = [] } = readState(state, to);
  const sink = await openSink(to, ca, env);
  try {
    const refused: RejectedBatch[] = [];
    const arrived: Shipment["arrived"] = ({ first, last }, rejected) => {
      if (rejected !== null) refused.push({ first, last, ...rejected });
      writeState(state, { to, last, refused: [...earlierRefused, ...refused].slice(-maxRejectedBatches) });
    };
    const sent = await shipLog({ lines: log === undefined ? lines() : readLines(log), after, sink, arrived });
    const message = sent === 0 ? `No new entries since ${after}.\n` : `${sent} entries sent to ${sink.title}.\n`;
    return message + refused.map(formatRejectedBatch).join("");
  } finally {
    await sink.close();
  }
}

interface State {
  readonly to: string;
  /** The last record that arrived. */
  readonly last: number;
  /** The latest batches in which the destination permanently rejected records; absent in files of 0.1.0. */
  readonly refused?: readonly RejectedBatch[];
}

interface RejectedBatch extends RefusedRecords {
  readonly first: number;
  readonly last: number;
}

const maxRejectedBatches = 100;

function formatRejectedBatch({ first, last, count, why }: RejectedBatch): string {
  const reason = why === "" ? "" : `: ${JSON.stringify(why)}`;
  return `It rejected ${count} of the entries ${first} to ${last}${reason}. They are not sent again.\n`;
}

/** `last` is -1 if nothing has arrived yet. Throws if the file belongs to another destination. */
function readState(file: string, to: string): State {
  if (!existsSync(file)) return { to, last: -1 };
  const state = JSON.parse(readFileSync(file, "utf8")) as Partial<State>;
  if (state.to !== to)
    throw new UsageError(`${file} belongs to ${String(state.to)}, not to ${to}: use another --state FILE.`);
  const { last, refused = [] } = state;
  if (last === undefined || !Number.isSafeInteger(last))
    throw new Error(`${file} is not a state file of audit export: use another --state FILE`);
  return { to, last, refused };
}

/** Writes atomically, however the process ends. */
function writeState(file: string, state: State): void {
  writeFileSync(`${file}.new`, `${JSON.stringify(state)}\n`, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}
