// Restores a stopped bot's store from a copy, and runs `countersign accept` in this process.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { answerAccept } from "../../src/cli/accept/index.ts";
import type { Store } from "../../src/core/ports/store.ts";
import { type BotEnv, withStore } from "./test-env.ts";

/** What the command prints. A refusal begins with "refused: ". */
export async function accept({ configFile, databaseUrl }: BotEnv, words = ""): Promise<string> {
  const argv = [...words.split(" ").filter(Boolean), "--config", configFile];
  const answer = await answerAccept(argv, databaseUrl === null ? {} : { DATABASE_URL: databaseUrl });
  return answer.kind === "done" ? answer.message : `refused: ${answer.message}\n${answer.hint}`;
}

/** Runs the command that `countersign accept` prints for this kind of thing. */
export async function acceptAsPrinted(testEnv: BotEnv, what: string, flags = ""): Promise<string> {
  const printed = await accept(testEnv);
  const words = new RegExp(`^ {2}countersign accept (${what} .*)$`, "m").exec(printed)?.[1];
  assert.ok(words, printed);
  return accept(testEnv, `${words} ${flags}`);
}

/** Stores the setting as `countersign restore` does, and returns its id. */
export async function markRestored(store: Store): Promise<string> {
  const [id, head] = [randomBytes(6).toString("hex"), await store.audit.head()];
  assert.ok(head);
  const restored = { id, at: Date.now(), takenAt: head.at, entries: head.seq + 1, head: head.hash };
  await store.transact((tx) => tx.settings.set("restored", restored));
  return id;
}

export interface Snapshot {
  /** As a volume snapshot does. */
  putBack(): void;
  /** As `countersign restore` does. Returns the restore's id. */
  restore(): Promise<string>;
}

export function takeSnapshot({ directory }: BotEnv): Snapshot {
  const [data, copy] = [join(directory, "data"), join(directory, `snapshot-${randomBytes(4).toString("hex")}`)];
  cpSync(data, copy, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  const putBack = (): void => {
    rmSync(data, { recursive: true });
    cpSync(copy, data, { recursive: true });
  };
  return {
    putBack,
    restore() {
      putBack();
      return withStore(directory, markRestored);
    },
  };
}
