// Checks that the cause of blocked changes is reported the same way everywhere, and that it clears.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Bot } from "../../src/app/bot.ts";
import type { StopReason } from "../../src/app/operations/ready.ts";
import { findBot } from "../../src/app/server/control-client.ts";
import { checkChanges } from "../../src/cli/doctor/changes.ts";
import type { CheckContext } from "../../src/cli/doctor/finding.ts";
import type { Log, LogFields } from "../../src/core/ports/log.ts";
import { rules } from "../deploy/monitoring.ts";
import { longPause, pause } from "./pause.ts";
import type { BotEnv } from "./test-env.ts";

export interface Line {
  readonly message: string;
  readonly fields: LogFields;
}

export function captureLog(): { readonly log: Log; readonly lines: Line[] } {
  const lines: Line[] = [];
  const keep = (message: string, fields: LogFields = {}) => void lines.push({ message, fields });
  return { log: { debug: () => undefined, info: keep, warn: keep, error: keep }, lines };
}

interface Here {
  readonly testEnv: BotEnv;
  readonly bot: Bot;
  readonly lines: readonly Line[];
}

async function stoppedNow({ bot }: Pick<Here, "bot">): Promise<readonly StopReason[]> {
  const answer = await fetch(`http://127.0.0.1:${bot.operationsPort}/readyz`);
  return ((await answer.json()) as { readonly changesStopped: readonly StopReason[] }).changesStopped;
}

async function metricOf({ bot }: Pick<Here, "bot">, cause: string): Promise<string | undefined> {
  const text = await (await fetch(`http://127.0.0.1:${bot.operationsPort}/metrics`)).text();
  return new RegExp(`^countersign_changes_stopped\\{cause="${cause}"\\} (\\d)$`, "m").exec(text)?.[1];
}

/** `/readyz`, a metric, one line of the log and doctor say the same; an alert watches it, and its runbook is there. */
export async function assertReportedEverywhere(here: Here, cause: string): Promise<string> {
  const look = async () => (await stoppedNow(here)).find((one) => one.cause === cause);
  let stopped = await look();
  for (; stopped === undefined; stopped = await look()) await longPause();
  const { says, runbook } = stopped;
  assert.equal(await metricOf(here, cause), "1");
  const [part] = cause.split(":");
  const stops = ({ message, fields }: Line): boolean => message === "all changes are refused" && fields.part === part;
  // What may be down for a moment is a line only once it lasts.
  while (!here.lines.some(stops)) await pause();
  const told = here.lines.filter(stops);
  assert.deepEqual(
    told.map(({ fields }) => untimed(String(fields.why))),
    [untimed(says)],
  );
  const bot = await findBot(join(here.testEnv.directory, "data"));
  const findings = await checkChanges({ bot } as CheckContext);
  const finding = findings.find(({ what }) => what === `changes, ${cause}`);
  assert.ok(
    untimed(finding?.saw ?? "").endsWith(untimed(says)) && finding?.fix.endsWith(runbook),
    JSON.stringify(findings),
  );
  const alert = String(told[0]?.fields.runbook);
  assert.ok(
    rules.some((rule) => rule.alert === alert && rule.annotations.runbook === runbook),
    alert,
  );
  assert.match(readFileSync("docs/operate/alerts.md", "utf8"), new RegExp(`^### ${alert}$`, "m"));
  return says;
}

/** Each place counts the seconds when it is asked. */
const untimed = (says: string): string => says.replace(/\d+ s behind/, "behind");

/** Changes go on: nothing says any more that they are stopped. */
export async function assertClearedEverywhere(here: Here, cause: string): Promise<void> {
  while ((await stoppedNow(here)).some((one) => one.cause === cause)) await longPause();
  assert.equal(await metricOf(here, cause), "0");
  const [part] = cause.split(":");
  const goesOn = ({ message, fields }: Line): boolean =>
    message === "changes are allowed again" && fields.part === part;
  while (!here.lines.some(goesOn)) await pause();
}
