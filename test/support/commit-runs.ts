// Runs approved commits on a bot that all tests of a file share, with a fake Gitea and a fake Argo CD.

import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after } from "node:test";
import { imageOf } from "../../demo/git/seed.ts";
import type { Message } from "../../demo/slack/records.ts";
import { findBot } from "../../src/app/server/control-client.ts";
import type { AuditRecord } from "../../src/core/records/audit.ts";
import { until } from "../cluster/until.ts";
import { approve, idOf, messageText, oneApproval, requestChange } from "./chat.ts";
import { type GitTestEnvOptions, startGitTestEnv } from "./git.ts";
import { JumpClock } from "./jump-clock.ts";
import { noRateLimit } from "./runbooks.ts";
import { ana, ben } from "./test-env.ts";

/** How often the bot asks the Git host, at first. */
const pollMs = 1_000;

export async function waitFor(what: string, isSo: () => unknown): Promise<void> {
  await until({ what, withinMs: Number(process.env.TEST_PATIENCE_MS ?? 60_000), everyMs: 20 }, async () =>
    (await isSo()) ? true : undefined,
  );
}

export async function startCommitRuns(options: GitTestEnvOptions) {
  const cleanUp: (() => Promise<void> | void)[] = [];
  after(async () => {
    for (const work of cleanUp) await work();
  });
  const limits = "limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n";
  const config = (written: string) => (options.config ?? String)(oneApproval(written)) + limits;
  const env = await startGitTestEnv({ after: (work) => void cleanUp.push(work) }, { ...options, config });
  const clock = new JumpClock();
  const hurry = setInterval(() => clock.expire(pollMs), 150);
  cleanUp.unshift(() => clearInterval(hurry));
  const shown = (card: Message): string =>
    messageText(env.slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card);
  let tags = 0;

  /** Ana asks for a new image. */
  async function ask(name = "coupons", reason = "it is time") {
    const image = imageOf(name, `v9.${++tags}.0`);
    const card = await requestChange(env, ana, `set image marketing/${name} app=${image} because ${reason}`);
    const [id, writesBefore] = [idOf(card), env.host.writes.length];
    const branch = `countersign/${id}`;
    const findPull = () => env.repository.pullRequests.find((one) => one.branch === branch);
    return {
      card,
      id,
      image,
      branch,
      approve: () => approve(env, ben, card),
      /** What the host has carried out since it was requested. */
      writes: () => env.host.writes.slice(writesBefore),
      findPull,
      /** The card's text, once it says so. */
      async says(wanted: RegExp): Promise<string> {
        await waitFor(wanted.source, () => wanted.test(shown(card))).catch(() => {
          throw new Error(`the card does not say ${wanted.source}:\n${shown(card)}\n${env.faults.join("\n")}`);
        });
        return shown(card);
      },
      records: async () => (await auditLog()).filter(({ request }) => request === id),
    };
  }

  async function auditLog(): Promise<readonly AuditRecord[]> {
    const bot = await findBot(join(env.directory, "data"));
    const lines = bot === null ? [] : (await text(bot.auditLog())).split("\n");
    return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
  }

  return { ...env, clock, ask, start: () => env.startBot({ clock, pace: noRateLimit }) };
}
