// Tests what a refusal adds and leaves out: the corrected command, and the title of a denied plan.
import assert from "node:assert/strict";
import { test } from "node:test";
import { draft } from "../../src/changes/drafts/change.ts";
import type { Reply } from "../../src/core/ports/surface.ts";
import { handleChange } from "../../src/dispatch/handle.ts";
import { handle } from "../../src/language/handle-line.ts";
import { makeRule } from "../approvals/make.ts";
import { refusedAs } from "../commands/make.ts";
import { fakeHandling, inputOf, resolve } from "./fake-handling.ts";

const textOf = (reply: Reply): string => refusedAs(reply.kind === "refusal" ? reply.refusal : reply);

test("a command to type is suggested for a typed line, but not in a form or for one with a manifest", async () => {
  const text = "scale checkout 5 --dry-rn";
  const typed = inputOf(text);
  assert.match(
    textOf(await handle(fakeHandling(), { ...typed, isReread: true })),
    /`\/ops scale checkout 5 --dry-run`/,
  );
  const document = { text: "kind: ConfigMap", authorUserIds: [] };
  for (const input of [inputOf(text, { surface: "form" }), { ...typed, document }])
    assert.doesNotMatch(textOf(await handle(fakeHandling(), input)), /\/ops scale checkout/);
});

test("a dry run that is denied to somebody who may not run diff does not show the plan's title", async () => {
  const handling = fakeHandling([makeRule("closed", {}, { kind: "deny", reason: "The shop is closed" })]);
  const title = "Scale checkout from 3 to 5 replicas";
  const planning = {
    observe: async () => ({}),
    decide: () => draft({ title, changes: [], goals: [], undo: { kind: "none", because: "it is a test" } }),
  };
  const refusalOf = async (text: string) =>
    textOf(await handleChange(handling, await resolve(handling, text, planning)));
  assert.match(await refusalOf("scale checkout 5"), /from 3 to 5 replicas: .*The shop is closed/);
  const ofDryRun = await refusalOf("scale checkout 5 --dry-run");
  assert.match(ofDryRun, /The shop is closed/);
  assert.doesNotMatch(ofDryRun, /replicas/);
});
