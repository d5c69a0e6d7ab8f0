// Composes sentences from targets, numbers, times, conditions, people and periods, and looks for each part in the answer.
import "../support/property-seed.ts";
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../src/commands/index.ts";
import { nextTime } from "../../src/core/cron/times.ts";
import { readTiming } from "../../src/features/runbooks/model/timing/read-timing.ts";
import { maxPhraseLength } from "../../src/language/guessing/phrases/understand.ts";
import { findSteps, findVersion } from "../../src/language/guessing/values/open-values.ts";
import { applyStep } from "../../src/language/guessing/values/step.ts";
import { findRevisions } from "../../src/language/guessing/values/versions.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { threadCpuMs } from "../support/cpu-time.ts";
import { answerTo as answerWith, here, workloads } from "./known.ts";

const numRuns = process.env.PROPERTY_RUNS === "full" ? 300 : 60;

/** `{t}` is the target and `{n}` its value. */
const kinds = [
  ...["scale", "bump", "set"].flatMap((verb) =>
    ["{t} to {n}", "{t} to {n} pods", "{t} from 99 to {n}"].map((item) => ({ verb, item, command: "scale {t} {n}" })),
  ),
  { verb: "scale", item: "{t} {n}", command: "scale {t} {n}" },
  { verb: "scale", item: "{n} for {t}", command: "scale {t} {n}" },
  { verb: "give", item: "{t} {n} replicas", command: "scale {t} {n}" },
  { verb: "rollback", item: "{t} to {n}", command: "rollback {t} --to {n}" },
  { verb: "rollback", item: "{t} from 99 to {n}", command: "rollback {t} --to {n}" },
  { verb: "revert", item: "{t} to revision {n}", command: "rollback {t} --to {n}" },
  { verb: "roll", item: "{t} back to {n}", command: "rollback {t} --to {n}" },
  { verb: "deploy", item: "{t} v{n}.0", command: "set image {t} *=r.example/{t}:v{n}.0" },
  { verb: "ship", item: "v{n}.0 to {t}", command: "set image {t} *=r.example/{t}:v{n}.0" },
  { verb: "silence", item: "{t} for {n}m", command: "silence {t} for {n}m" },
  ...[
    ["scale", "{t} up by {n}", "{now+n}"],
    ["scale", "{t} down by {n}", "{now-n}"],
    ["scale", "{t} +{n}", "{now+n}"],
    ["scale", "{t} -{n}", "{now-n}"],
    ["increase", "{t} by {n}%", "{now+n%}"],
    ["reduce", "{t} by {n}", "{now-n}"],
    ["add", "{n} pods to {t}", "{now+n}"],
    ["give", "{t} {n} more replicas", "{now+n}"],
    ["remove", "{n} pods from {t}", "{now-n}"],
    ["double", "{t}", "{2now}"],
  ].map(([verb, item, total]) => ({ verb, item, command: `scale {t} ${total}` })),
  { verb: "rollback", item: "{t} to v{n}.1", command: "rollback {t} --to {n}" },
  { verb: "restart", item: "{t}", command: "restart {t}" },
  { verb: "bounce", item: "the {t} pods", command: "restart {t}" },
];

/** As it is said, and the moment that it means; null for what the bot can't wait for. */
const waits = [
  ["tonight at 22:00", "2027-03-10T21:00Z"],
  ["at 6pm", "2027-03-10T17:00Z"],
  ["tomorrow at 7am", "2027-03-11T06:00Z"],
  ["in 10 minutes", "2027-03-10T13:31Z"],
  ["on Monday at 08:15", "2027-03-15T07:15Z"],
  ["at 23", "2027-03-10T22:00Z"],
  ["later", null],
  ["on Friday", null],
  ["next week", null],
  ["if it gets worse", null],
  ["when ledger is at 3 pods", null],
  ["once QA agrees", null],
  ["after the deploy", null],
  ["unless Ben objects", null],
];

/** Each workload has its own hundreds of replicas, so a total shows whose number it was counted from. */
const replicasNow = (target) => 200 * (workloads.indexOf(target) + 1);

function fill(text, { target, number }) {
  const now = replicasNow(target);
  const values = {
    t: target,
    n: number,
    "now+n": now + number,
    "now-n": now - number,
    "now+n%": now + (now / 100) * number,
    "2now": 2 * now,
  };
  return text.replaceAll(/\{(.+?)\}/g, (_, key) => values[key]);
}

/** Revision N has the tag vN.1. */
const revisions = Array.from({ length: 60 }, (_, index) => 60 - index).map((revision) => ({
  revision,
  name: "",
  versions: [`app:v${revision}.1`],
  containers: 1,
}));

function workOut(parsed) {
  const { target, to } = parsed.typed;
  const [open] = findSteps(parsed);
  const found = findVersion(parsed) && findRevisions({ name: target, revisions, command: "history" }, to);
  if (found) return { ...parsed, typed: { ...parsed.typed, to: String(found.numbers) } };
  const total = open && applyStep(open.step, String(replicasNow(target)), "count");
  return total ? { ...parsed, typed: { ...parsed.typed, replicas: total.text } } : parsed;
}

const answerTo = (text) => answerWith(text, workOut);

const pairs = fc
  .tuple(
    fc.shuffledSubarray(workloads, { minLength: 1, maxLength: 3 }),
    fc.uniqueArray(fc.integer({ min: 1, max: 59 }), { minLength: 3, maxLength: 3 }),
  )
  .map(([targets, numbers]) => targets.map((target, at) => ({ target, number: numbers[at] })));
const joiner = fc.constantFrom(" and ", ", ", ", and ", " & ", "; ");
const listed = (items) => [items.slice(0, -1).join(", "), items.at(-1)].filter((one) => one !== "").join(" and ");

/** A sentence, and the commands that it means. */
const orders = fc.oneof(
  fc.tuple(fc.constantFrom(...kinds), pairs, joiner).map(([{ verb, item, command }, all, and]) => ({
    text: `${verb} ${all.map((pair) => fill(item, pair)).join(and)}`,
    meant: all.map((pair) => fill(command, pair)),
  })),
  fc
    .tuple(fc.array(fc.constantFrom(...kinds), { minLength: 3, maxLength: 3 }), pairs, joiner)
    .map(([some, all, and]) => ({
      text: all.map((pair, at) => `${some[at].verb} ${fill(some[at].item, pair)}`).join(and),
      meant: all.map((pair, at) => fill(some[at].command, pair)),
    })),
  pairs.map((all) => ({
    text: `scale ${listed(all.map(({ target }) => target))} to ${all[0].number}`,
    meant: all.map(({ target }) => `scale ${target} ${all[0].number}`),
  })),
  pairs.map((all) => ({
    text: `scale ${listed(all.map(({ target }) => target))} to ${listed(all.map(({ number }) => `${number}`))}${all.length > 1 ? " respectively" : ""}`,
    meant: all.map((pair) => fill("scale {t} {n}", pair)),
  })),
);
const polite = fc.constantFrom("{}", "please {}", "ok {} pls", "can you {}?");

test("Guarantee (phrases): each target of a sentence gets an offer with its own number, revision, image or duration", async () => {
  await fc.assert(
    fc.property(orders, polite, ({ text, meant }, frame) => {
      const said = frame.replace("{}", text);
      assert.deepEqual(answerTo(said).commands, meant, said);
    }),
    { numRuns },
  );
});

test("Guarantee (phrases): what is meant for later is scheduled for that moment, or the bot says that it can't wait", async () => {
  const places = fc.constantFrom("{o} {w}", "{w}, {o}", "{o}, {w}", "{o} because {w}");
  await fc.assert(
    fc.property(orders, fc.constantFrom(...waits), places, ({ text, meant }, [wait, moment], place) => {
      const said = place.replace("{o}", text).replace("{w}", wait);
      const { commands, says } = answerTo(said);
      if (moment === null) {
        assert.deepEqual(commands, [], said);
        for (const part of [`can't wait for “${wait}”`, ...meant]) assert.ok(says.includes(part), `${said}: ${says}`);
        return;
      }
      const scheduled = commands.map((command) => {
        const { action, typed, reason } = parse(command, verbs);
        return [action.name, typed.command, nextTime(readTiming(typed.when ?? "", here), here.now), reason];
      });
      assert.deepEqual(
        scheduled,
        meant.map((command) => ["schedule", command, Date.parse(moment), null]),
        said,
      );
    }),
    { numRuns },
  );
});

test("Guarantee (phrases): a sentence's values, time and reason are each in its offer or are named, and stay with their target", async () => {
  const whens = fc.constantFrom("", " tonight at 22:00", " for 2 hours", " until the sale ends", " once QA agrees");
  const reasons = fc.constantFrom(
    "",
    "the queue has 77 items",
    "ledger is 3 times slower",
    "we expect double the load",
  );
  await fc.assert(
    fc.property(orders, whens, reasons, polite, ({ text, meant }, when, reason, frame) => {
      // A silence has a length already.
      fc.pre(!(text.includes("silence") && /for|until/.test(when)));
      const said = `${frame.replace("?", "").replace("{}", text + when)}${reason && ` because ${reason}`}`;
      const { commands, says } = answerTo(said);
      const all = `${said} → ${commands.join("; ")} → ${says}`;
      const offered = commands.map((command) => /^schedule "(.*)"/.exec(command)?.[1] ?? command);
      const bare = offered.map((command) => command.replace(/ because .*/, "").replace(/ (?:--)?for 2h$/, ""));
      if (when.includes("once")) assert.deepEqual(commands, [], all);
      else assert.deepEqual(bare, meant, all);
      const time = { " tonight at 22:00": "at 22:00", " for 2 hours": "for 2h" }[when] ?? when.trim();
      if (!says.includes(when.trim()))
        assert.ok(
          commands.some((command) => command.includes(time)),
          all,
        );
      for (const command of commands) assert.ok(command.includes(reason), all);
    }),
    { numRuns },
  );
});

test("Guarantee (phrases): words that no command can take are named, and give no target a number", async () => {
  const extras = [
    [" and frobnicator to 77", "frobnicator to 77"],
    [" and that other thing of Maria to 77", "Maria to 77"],
    [", not worker-7", "not worker-7"],
    [", the dashboard shows 77", "77"],
    [" and tell Maria", "Maria"],
    [" until the sale ends", "until the sale ends"],
  ];
  await fc.assert(
    fc.property(orders, fc.constantFrom(...extras), ({ text, meant }, [extra, named]) => {
      const { commands, says } = answerTo(text + extra);
      const changes = commands.filter((command) => parse(command, verbs).action.kind !== "read");
      for (const command of changes) assert.ok(meant.includes(command), `${text}${extra}: ${command}`);
      // Without any command, the reply says that nothing was done.
      if (commands.length > 0) assert.ok(says.includes(named), `${text}${extra}: ${says}`);
      // In “restart a; b and x to 77”, the 77 may be for b too. Then b is left out with it, and is named.
      const [, shared] = /Left out: “(\S+) and .* to 77”/.exec(says) ?? [];
      const offered = meant.filter((command) => command !== `restart ${shared}`);
      if (changes.length > 0) assert.deepEqual(changes, offered, text + extra);
    }),
    { numRuns },
  );
});

test("Guarantee (phrases): a question's person, target and period are in its command, or are named as left out", () => {
  const periods = [
    ["", ""],
    ["yesterday", "--since yesterday --until yesterday"],
    ["this month", '--since "this month"'],
    ["last week", '--since "last week" --until "last week"'],
    ["in the last 3 hours", "--since 3h"],
    ["since Monday", "--since monday"],
    ["before yesterday", '--until "before yesterday"'],
    ["except yesterday", "except yesterday"],
  ];
  const questions = ["what did {p} change in {t} {w}", "did {p} restart {t} {w}", "changes to {t} by {p} {w}"];
  for (const question of questions)
    for (const person of ["maria", "finn", "Mark", "@U012AB3CD"])
      for (const [period, kept] of periods) {
        const said = question.replace("{p}", person).replace("{t}", "billing").replace("{w}", period).trim();
        const { commands, says } = answerTo(said);
        const expected = `^audit (?:${person} billing|billing (?:restart )?--requested-by ${person})`;
        assert.match(commands[0], new RegExp(expected, "i"), said);
        assert.ok((kept.startsWith("--") ? commands[0] : says).includes(kept), `${said}: ${commands} ${says}`);
      }
});

test("the longest sentence of the most parts does not hold the bot", () => {
  for (const words of [
    "billing and ",
    "restart billing, ",
    "at 5 ",
    "if a ",
    "in a a 1 ",
    "roll it back and ",
    "3, ",
  ]) {
    const text = `scale ledger and ${words.repeat(maxPhraseLength)}`.slice(0, maxPhraseLength);
    assert.ok(threadCpuMs(() => answerTo(text)) < 1_000, words);
  }
});
