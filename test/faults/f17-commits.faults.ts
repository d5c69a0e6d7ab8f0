// F17: kills the bot and loses answers at a commit, a pull request, a merge and a queue; each is made once, and only when approved.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeGithubRepositories } from "../../demo/fakes/github-repositories/fake.ts";
import type { FakeWrite } from "../../demo/fakes/system/git/fake-host.ts";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import type { Delivery } from "../../src/core/records/git.ts";
import { approve, idOf, messageText, requestChange } from "../support/chat.ts";
import { type GitTestEnv, startGitTestEnv } from "../support/git.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { ana, ben, finn } from "../support/test-env.ts";
import { type Backend, backends } from "./history/backends.ts";
import { eventually, Fleet } from "./history/fleet.ts";
import { read } from "./history/indexed.ts";
import { givenSeed } from "./history/random.ts";
import { Recorder } from "./history/recorder.ts";
import { count, report } from "./history/report.ts";
import { sized } from "./history/size.ts";
import { checkpointsAgree } from "./history/verify.ts";

interface Case {
  readonly name: string;
  /** The calls that get no answer, before or after they take effect. */
  readonly lost: readonly FakeWrite[];
  readonly when: "before" | "after";
  readonly isKilled: boolean;
  /** Somebody closes the pull request while the bot is dead. */
  readonly isClosed?: true;
}

/** `queue` is a pull request through GitHub's merge queue. */
type Way = Delivery | "queue";

const writesOf: Record<Way, readonly FakeWrite[]> = {
  queue: ["enqueue"],
  pullRequest: ["commit", "open", "merge"],
  commit: ["commit"],
};
const closed: Case = {
  name: "killed before merge, and closed",
  lost: ["merge"],
  when: "before",
  isKilled: true,
  isClosed: true,
};

const casesOf = (delivery: Way): readonly Case[] => [
  ...(["before", "after"] as const).flatMap((when) => [
    ...writesOf[delivery].map((write) => ({ name: `killed ${when} ${write}`, lost: [write], when, isKilled: true })),
    { name: `502 ${when} each call`, lost: writesOf[delivery], when, isKilled: false },
  ]),
  ...(delivery === "pullRequest" ? [closed] : []),
];

const miniature: Record<string, readonly string[]> = {
  "embedded pullRequest": ["killed after open", "killed after merge"],
  "postgres commit": ["killed after commit", "502 after each call"],
};

/** Longer than a call without an answer may still take effect. */
const settleMs = 40_000;
const config = (text: string): string => `${text}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;

interface Run {
  readonly git: GitTestEnv;
  readonly fleet: Fleet;
  readonly backend: Backend;
  /** What happens when the host loses a call, before the bot can hear of it. */
  onLost: () => void;
}

for (const backend of backends)
  for (const delivery of ["pullRequest", "commit", "queue"] as const) {
    const chosen = casesOf(delivery).filter(({ name }) =>
      sized(true, miniature[`${backend.name} ${delivery}`]?.includes(name)),
    );
    if (chosen.length === 0) continue;
    test(`F17 on ${backend.name}, delivery ${delivery}: a request makes one commit, whatever is lost`, async (t) => {
      const record = await backend.open(t);
      const clock = new JumpClock();
      const git = await startGitTestEnv(t, {
        ...(delivery === "queue"
          ? { gitHost: ["github-repositories", fakeGithubRepositories], settings: { mergeQueue: true } }
          : { delivery }),
        config,
        databaseUrl: record.databaseUrl,
        slack: { clock: { ...systemClock, now: () => clock.now() } },
        onAnswer: ({ status }) => status === 502 && run.onLost(),
      });
      if (delivery === "queue") git.repository.protections.set("main", { hasQueue: true });
      const run: Run = { git, backend, fleet: new Fleet(t, { testEnv: git, clock, backend }), onLost() {} };
      const recorder = new Recorder({ testEnv: git, part: "F17", seed: givenSeed(), backend: record });
      await run.fleet.start();
      const unapproved = await requestChange(git, ana, `set image referrals app=${imageOf("referrals", "v9")}`);
      await approve(git, ben, unapproved);
      const ids: string[] = [];
      for (const [number, one] of chosen.entries()) ids.push(await play(run, one, `v2.${number}.0`));
      await Promise.all(run.fleet.bots.map((bot) => bot.stop()));

      const history = await recorder.history();
      assert.equal(await checkpointsAgree(history), null);
      const ends = read(history).records.filter(({ code }) => code === "execution.ended");
      assert.deepEqual(
        ends.map(({ request, details }) => [request, details.state]),
        ids.map((id, index) => [id, chosen[index]?.isClosed ? "failed" : "done"]),
      );
      // Counted at the end, so that what a later start repeats counts too.
      const { commits, pullRequests } = git.repository;
      const requestOf = (text: string) => /^Countersign-Request: (\S+)$/m.exec(text)?.[1] ?? [];
      const committed = [...commits.values()].flatMap(({ message }) => requestOf(message));
      assert.deepEqual(committed, ids);
      assert.deepEqual(
        pullRequests.flatMap(({ body }) => requestOf(body)),
        delivery === "commit" ? [] : ids,
      );
      assert.equal(
        git.host.writes.filter((write) => write === "enqueue").length,
        delivery === "queue" ? ids.length : 0,
      );
      // A plan asks GitHub for the rules of the branch that it would create.
      const calls = git.api.calls.filter(({ path }) => !path.includes("/rules/branches/"));
      assert.ok(!JSON.stringify(calls).includes(idOf(unapproved)));
      const figures = [count(`commits, delivery ${delivery}`, chosen.length, committed.length)];
      report(t, { part: "F17", backend: backend.name, seed: givenSeed(), figures });
    });
  }

/** Returns the request's id. */
async function play(run: Run, { name, lost, when, isKilled, isClosed }: Case, tag: string): Promise<string> {
  const { git, fleet, backend } = run;
  const { host, repository, slack } = git;
  const before = { writes: host.writes.length, head: repository.get("main").id, image: git.image() };
  const card = await requestChange(git, ana, `set image coupons app=${imageOf("coupons", tag)}`);
  await approve(git, ben, card);
  assert.ok(!host.writes.slice(before.writes).includes("commit"), `${name}: a commit after one approval`);
  let losses = 0;
  run.onLost = () => {
    losses += 1;
    if (isKilled) for (const bot of fleet.bots) bot.kill();
    else if (when === "before") fleet.leap(settleMs);
  };
  for (const write of lost) host.loseNextAnswer(write, when);
  // The bot may die before it answers the form.
  await git.press(finn, card, "open-approve");
  await slack.waitForModal(finn);
  await slack.as(finn).submit({});
  if (isKilled) {
    await eventually(`the kill: ${name}`, () => fleet.alive === 0);
    if (isClosed) for (const pull of repository.pullRequests.slice(-1)) pull.state = "closed";
    fleet.leap(Math.max(settleMs, backend.leasesMs));
    await fleet.start();
  }
  const says = () => slack.messages(card.channel).find(({ ts }) => ts === card.ts)?.text ?? "";
  if (lost.includes("enqueue")) {
    const shown = () => messageText(slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card);
    await eventually(`the queue: ${name}`, () => shown().includes("It is in the merge queue"));
    for (const pull of repository.pullRequests.slice(-1)) repository.merge(pull);
  }
  await eventually(`the end: ${name}`, () =>
    /is done and verified|failed|not confirmed|interrupted|superseded|is no longer watched/.test(says()),
  ).catch((cause) => {
    throw new Error(says(), { cause });
  });
  while (slack.modalsOf(finn).length > 0) await slack.as(finn).closeModal();
  assert.equal(losses, lost.length, name);
  assert.match(says(), isClosed ? /failed/ : /is done/, name);
  if (isClosed) assert.deepEqual([repository.get("main").id, git.image()], [before.head, before.image], name);
  else {
    assert.equal(repository.read("main", manifestPath("coupons")), manifestOf("coupons", tag), name);
    assert.equal(git.image(), imageOf("coupons", tag), name);
  }
  return idOf(card);
}
