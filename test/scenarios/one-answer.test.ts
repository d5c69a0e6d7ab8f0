// Tests that the bot, `can-i`, `freezes`, `policy why` and `policy test` agree on generated questions.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { runCli } from "../cli/capture.ts";
import { sendCommand } from "../support/chat.ts";
import { ana, ben, dev, startTestEnv } from "../support/test-env.ts";

const groupsOf = { [ana]: ["engineers", "platform"], [ben]: ["engineers", "payments-leads"], [dev]: ["engineers"] };
const objects = {
  "shop/cart": "statefulset.apps",
  "shop/checkout": "deployment.apps",
  "shop/search": "deployment.apps",
} as const;
const verbs = ["restart", "delete"] as const;

const someOf = (...words: readonly string[]) =>
  fc.option(fc.subarray([...words], { minLength: 1, maxLength: 2 }), { nil: undefined, freq: 2 });
const when = fc.record({
  verbs: someOf(...verbs, "scale"),
  kinds: someOf("deployment.apps", "statefulset.apps"),
  names: someOf("cart", "c*", "search"),
  groups: someOf("engineers", "platform", "payments-leads"),
});
const effect = fc.oneof(
  { weight: 2, arbitrary: fc.constant({ allow: true }) },
  { weight: 1, arbitrary: fc.constant({ deny: "It is not done so." }) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.integer({ min: 1, max: 2 }), fc.constantFrom("engineers", "platform"))
      .map(([count, from]) => ({ approvals: { count, from } })),
  },
);
const policies = fc.record({
  rules: fc.array(fc.tuple(when, effect), { minLength: 2, maxLength: 5 }),
  freeze: when,
});
type Made = typeof policies extends fc.Arbitrary<infer T> ? T : never;

/** Beside what lets everybody look and ask. */
function policyText({ rules, freeze }: Made): string {
  const always = [
    { name: "looks", when: { actions: ["read", "own"], groups: "engineers" }, allow: true },
    ...rules.map(([match, does], index) => ({ name: `r${index}`, when: { ...match, actions: "change" }, ...does })),
  ];
  const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
  const weekly = { days, from: "00:00", until: "24:00" };
  return stringify({ rules: always, freezes: [{ name: "still", when: freeze, weekly, reason: "It is quiet." }] });
}

const signatures: readonly (readonly [RegExp, (words: RegExpExecArray) => string])[] = [
  [/You may not use/, () => "no rule"],
  [/^It would be refused: .*\(rule (.*)\)$/m, ([, rule]) => `refused by ${rule}`],
  [/^Freeze (.*?) stops it now:/m, ([, freeze]) => `refused by ${freeze}`],
  [/^It would need (.*) \(rules? (.*)\)\.$/m, ([, need, rules]) => `${need} by ${rules}`],
  [/^Needs (.*): rules? (.*)\.$/m, ([, need, rules]) => `${need} by ${rules}`],
  [/^It would run at once/m, () => "allowed"],
  [/^(?:Allowed|Yes: )/m, () => "allowed"],
  [/^Rule: (.*)\. Details: $/m, ([, rule]) => `refused by ${rule}`],
  [/^Refused by (.*?):/m, ([, rule]) => `refused by ${rule}`],
  [/^No: .*\((?:rule|freeze) (.*)\)$/m, ([, rule]) => `refused by ${rule}`],
];

function answerIn(text: string): string {
  for (const [pattern, say] of signatures) {
    const found = pattern.exec(text);
    if (found !== null) return say(found);
  }
  return assert.fail(`no decision in:\n${text}`);
}

const seeds = await fc.sample(policies, { seed: 73, numRuns: 4 });

for (const [index, made] of seeds.entries())
  test(`generated policy ${index + 1}`, async (t) => {
    const testEnv = await startTestEnv(t, {
      config: (text) =>
        text.replace(
          /^policy:\n(?: .*\n)+/m,
          `policy:\n${policyText(made).replaceAll(/^(?=.)/gm, "  ")}limits: { commandsPerMinute: 1000 }\n`,
        ),
    });
    await testEnv.startBot();
    const cases: object[] = [];
    const answers = new Set<string>();
    for (const [user, groups] of Object.entries(groupsOf))
      for (const [object, kind] of Object.entries(objects))
        for (const verb of verbs) {
          const place = `production:shop/${kind}/${object.split("/")[1]}`;
          const asked = `${verb} ${object} by ${user}`;
          const dryRun = answerIn(await sendCommand(testEnv, user, `${verb} ${object} --dry-run`));
          const answer = answerIn(await sendCommand(testEnv, user, `can-i ${verb} ${object}`));
          // Whom no rule lets use the verb at all is told that before anything is looked for.
          assert.ok(
            dryRun === answer || (dryRun === "no rule" && answer.startsWith("refused by r")),
            `${asked}: ${dryRun}, ${answer}`,
          );
          const flags = ["--on", place, "--groups", groups.join(","), "--config", testEnv.configFile];
          assert.equal(answerIn((await runCli(["policy", "why", verb, ...flags])).out), answer, `policy why ${asked}`);
          const expect = expected(answer);
          cases.push({ name: asked, given: { who: { groups }, verb, places: [place] }, expect });
          const frozen = /\bstill\b/.test(await sendCommand(testEnv, user, `freezes ${object}`));
          if (answer === "refused by still") assert.ok(frozen, `freezes ${asked}`);
          answers.add(answer);
        }
    const file = join(testEnv.directory, "cases.yaml");
    writeFileSync(file, stringify({ policy: testEnv.configFile, cases }));
    const { out, err } = await runCli(["policy", "test", file]);
    assert.match(out, /^All 18 cases/, out + err);
    assert.ok(answers.size > 1, `all the same: ${[...answers]}`);
  });

function expected(answer: string): unknown {
  if (answer === "allowed") return "allow";
  if (answer === "no rule") return { deny: "no-rule" };
  const [, rule] = /^refused by (.*)$/.exec(answer) ?? [];
  if (rule !== undefined) return { deny: rule };
  const [, need, rules = ""] = /^(.*) by (.*)$/.exec(answer) ?? [];
  return { approvals: { need, rules: rules.split(", ") } };
}
