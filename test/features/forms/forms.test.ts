// Tests the fields that each verb's form has, and that a form's values never become anything else.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../../src/commands/index.ts";
import { formatHint } from "../../../src/core/hint.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import type { AnyAction } from "../../../src/core/verbs/action.ts";
import { revisionOption } from "../../../src/core/verbs/revision-option.ts";
import type { Parsed } from "../../../src/dispatch/resolve/parsed.ts";
import { splitValues } from "../../../src/features/forms/compound.ts";
import { fieldHint, fieldLabel } from "../../../src/features/forms/labels.ts";
import { allQuestions, formQuestions } from "../../../src/features/forms/questions.ts";
import {
  checkValues,
  cleanValues,
  formCommandText,
  toFormValues,
  withValues,
} from "../../../src/features/forms/values.ts";
import { parse } from "../../../src/language/parse/parse.ts";
import { toVerbEntry } from "../../../src/language/parse/usage.ts";
import { exampleHint } from "../../../src/language/parse/whole-command.ts";
import { runs } from "../../support/property-runs.ts";

function parsed(text: string): Parsed {
  const read = parse(text, verbs);
  assert.ok(!isRefusal(read), text);
  return read;
}

const bare = (action: AnyAction): Parsed => ({ ...parsed("help"), action });

test("every example of every verb comes back from its form as the same command", () => {
  for (const action of verbs.values())
    for (const example of action.examples) {
      // A form spells its verb out.
      const { typedWord: _, ...typed } = parsed(example);
      const values = toFormValues(typed);
      const shown = formQuestions(typed.action, values).map(({ key }) => [key, values[key] ?? ""]);
      const base = parsed(formCommandText(typed));
      const back = withValues(base, cleanValues(base, Object.fromEntries(shown)));
      assert.deepEqual({ ...back, typed: { ...back.typed } }, { ...typed, typed: { ...typed.typed } }, example);
    }
});

test("labels are words, each is used once in a form, and nothing shows a member id", () => {
  for (const action of verbs.values()) {
    const questions = formQuestions(action, {});
    const labels = questions.map((one) => fieldLabel(action, one));
    for (const label of labels) assert.match(label, /^[A-Z](?![A-Z]*$)[\w -]+$/, action.name);
    assert.deepEqual(labels, [...new Set(labels)], action.name);
    const keys = allQuestions(action).map(({ key }) => key);
    assert.deepEqual(keys, [...new Set(keys)], action.name);
    const texts = [...questions.map((one) => fieldHint(action, one)), ...toVerbEntry(action).examples];
    assert.doesNotMatch([...texts, formatHint(exampleHint(bare(action)))].join("\n"), /@[UW]\d/, action.name);
  }
});

const word = fc.oneof(
  fc.constantFrom("--dry-run", "--reason", "--cluster=x", "-n", "--private", "because", "for", "on", "to", "2h"),
  fc.constantFrom("--token", "runbook", "stop", "'", '"', '",', "<@U1|a>", "&lt;", "a=b", "\\", "__proto__"),
  fc.stringMatching(/^[!-_a-~]{1,8}$/),
);
const value = fc.array(word, { minLength: 1, maxLength: 4 }).map((words) => words.join(" "));

test("Guarantee (slack): A value in a form stays the value of its field, and never becomes a flag, a reason or a verb", async () => {
  const forms = [...verbs.values()].filter((action) => allQuestions(action).length > 0);
  const filled = fc.constantFrom(...forms).chain((action) =>
    fc.record({
      action: fc.constant(action),
      values: fc.record(Object.fromEntries(allQuestions(action).map(({ key }) => [key, value])), { requiredKeys: [] }),
    }),
  );
  await fc.assert(
    fc.property(filled, ({ action, values }) => {
      const base = parsed(formCommandText(bare(action)));
      const given = cleanValues(base, { ...values, "dry-run": "x", private: "x", cluster: "x" } as Record<
        string,
        string
      >);
      // Refused at its field, or the whole name of a release.
      const isParted = action.name === "freeze" || action.name === "delegate";
      fc.pre(!(isParted && checkValues(base, given).size > 0) && !/\//.test(given.release ?? ""));
      const { typed, reason, ...rest } = withValues(base, given);
      assert.deepEqual(rest, { action, dryRun: false, share: false, cluster: null, namespace: null });
      assert.deepEqual({ ...splitValues(action.name, typed), ...(reason === null ? {} : { reason }) }, { ...values });
    }),
    { numRuns: runs(5_000) },
  );
});

test("a part of delegate's terms or of a freeze's scope can't bring another part", () => {
  const wrong = (text: string, values: Record<string, string>) => [...checkValues(parsed(text), values).keys()];
  const terms = { to: "@U0BEN0001", for: "2h", reason: "away for 9d" };
  assert.deepEqual(wrong("delegate", terms), []);
  assert.deepEqual(wrong("delegate", { ...terms, groups: "platform for 9d because x" }), ["groups"]);
  assert.deepEqual(wrong("delegate", { ...terms, for: "9d because x" }), ["for"]);
  assert.deepEqual(wrong("freeze", { scope: "production for 9d" }), ["scope"]);
});

test("a revision shows whether it is current or bad before its image, and then its age", () => {
  const revision = { revision: 42, runs: ["checkout:v2"], createdAt: 1_000, isCurrent: true, problem: "was aborted" };
  assert.deepEqual(revisionOption(revision, 3_601_000), {
    value: "42",
    label: "42 (current) (bad): checkout:v2",
    detail: "1 h ago, was aborted",
  });
});
