// Tests the replies to a command with text after `--`: its hints, buttons, forms and script, and what is recorded.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { CommandInput, Reply } from "../../src/core/ports/surface.ts";
import { detailOf } from "../../src/core/refusal.ts";
import { handleForm } from "../../src/features/forms/submit.ts";
import { handle } from "../../src/language/handle-line.ts";
import { makePolicy, makeRule } from "../approvals/make.ts";
import { fakeHandling, inputOf } from "./fake-handling.ts";
import { observed, verbs } from "./text-verb.ts";

const all = makeRule("all", {}, { kind: "allow" });
const commands = makeRule("commands", { verbs: ["exec"], risks: ["free-command"] }, { kind: "allow" });
const open = { ...makePolicy([all, commands]), podCommands: { production: { free: true, images: [] } } };

async function send(text: string, more: Partial<CommandInput> = {}, policy: object = open) {
  const handling = fakeHandling();
  Object.assign(handling.deps, { policy: () => policy });
  const records: unknown[] = [];
  const tx = {
    seen: { mark: async () => true },
    audit: { append: async (event: object) => ({ ...event, seq: records.push(event), at: 0, hash: "" }) },
    outbox: { put: async () => undefined },
  };
  Object.assign(handling.deps, { verbs, nudge: () => undefined });
  Object.assign(handling.deps.store, { transact: (work: (given: object) => unknown) => work(tx) });
  Object.assign(handling, { credentialsIn: async () => [] });
  observed.length = 0;
  const reply: Reply = await (more.values ? handleForm : handle)(handling, { ...inputOf(text), ...more });
  const refusal = reply.kind === "refusal" ? reply.refusal : undefined;
  return {
    form: reply.kind === "form" ? reply.form : undefined,
    refusal,
    text: `${refusal?.message} ${refusal?.hint}`,
    buttons: refusal?.choices?.map(({ command }) => command) ?? [],
    observed: [...observed],
    recorded: JSON.stringify(records),
  };
}

const attached = (text: string) => ({ document: { text, authorUserIds: [] } });

test("a hint keeps the text unchanged, and puts the bot's flags before it", async () => {
  assert.match(
    (await send("exec checkout --dry-rn -- echo 'a  b' --dry-rn")).text,
    /`\/ops exec checkout --dry-run -- echo 'a {2}b' --dry-rn`/,
  );
  assert.match(
    (await send("exec checkout --force -- echo --force")).text,
    /`\/ops exec checkout --left-out=--force --dry-run -- echo --force`/,
  );
  assert.match((await send("exec chekout because x -- echo chekout")).text, /checkout because x -- echo chekout`/);
  assert.deepEqual((await send("exec checkout -- app --dry-run")).buttons, [
    "exec checkout --dry-run -- app",
    "exec checkout -- app '--dry-run'",
  ]);
});

test("an inexact target is only offered, with the same text", async () => {
  const { buttons, observed, text } = await send("exec checko because x -- echo 'for  an hour' in prod");
  assert.deepEqual(observed, []);
  assert.equal(buttons.length, 1, text);
  assert.match(buttons[0] ?? "", /^exec \S*checkout because x -- echo 'for {2}an hour' in prod$/);
});

test("Guarantee (phrases): no guess offers a free command, or reads its text as a phrase", async () => {
  for (const line of [
    "exce checkout -- restart checkout",
    "execc checkout -- ls",
    "please exec checkout -- ls",
    "*exec* checkout — ls",
    "docker exec checkout -- ls",
    "restart checkout and exec checkout -- ls",
    "exec checkout because tomorrow at 9 -- ls",
    "exec checkout ls -l",
  ]) {
    const { buttons, observed, refusal } = await send(line);
    assert.deepEqual([refusal?.kind, buttons, observed], ["refusal", [], []], line);
  }
});

test("Guarantee (secrets): a command or script with a hidden part reaches neither the verb nor the audit log", async () => {
  const secret = "app --token=x;reboot";
  for (const [line, more] of [
    [`exec checkout -- ${secret}`, {}],
    [`schedule "exec checkout -- ${secret}" daily at 9:00`, {}],
    ["exec checkout -- sh", attached(secret)],
    ["exec", { values: { target: "checkout", command: secret } }],
  ] as const) {
    const { refusal, observed, recorded, text } = await send(line, more);
    assert.deepEqual([refusal?.code, observed], ["contains-credential", []], line);
    assert.match(text, /psql "\$DATABASE_URL".*named command/);
    assert.match(recorded, /"command":"(?:exec|schedule)"/);
    assert.doesNotMatch(recorded, /token|reboot/);
  }
});

test("a script is the same with any line ends and a BOM, and is checked like a command", async () => {
  for (const file of ["a\n\tb\n", "\uFEFFa\r\n\tb\r\n", "a\r\tb"])
    assert.deepEqual((await send("exec checkout -- sh", attached(file))).observed, [
      { command: ["sh"], script: "a\n\tb\n" },
    ]);
  for (const [file, cause] of [
    ["a\nb\u202e", /script has .* at line 2, position 2/],
    ["a\n".repeat(4_001), /8002 characters.*at most 8000/],
    [" \n", /empty/],
  ] as const)
    assert.match((await send("exec checkout -- sh", attached(file))).text, cause);
  assert.match((await send("exec checkout", attached("a"))).text, /No command says what reads/);
});

test("a button never drops the script in silence", async () => {
  assert.deepEqual((await send("exec checkout -- psql because x", attached("a"))).buttons, [
    "exec checkout --script because x -- psql",
    "exec checkout --script -- psql 'because' x",
  ]);
});

test("a script with special spaces is offered with plain ones, by a button or in its form", async () => {
  const [script, offered] = [attached("if a:\n\u00a0\u2003b"), "exec checkout --script --plain-spaces -- python -"];
  const asked = await send("exec checkout -- python -", script);
  assert.deepEqual([asked.buttons, asked.observed], [[offered], []]);
  const { form } = await send("exec checkout -- python -", {
    ...script,
    origin: { ...inputOf("").origin, surface: "form" },
  });
  assert.deepEqual([form?.text, form?.fields[0]?.initial], [offered, "if a:\n  b"]);
  assert.deepEqual((await send(offered, script)).observed, [{ command: ["python", "-"], script: "if a:\n  b\n" }]);
});

test("--script, or a shell alone, opens the form for a script", async () => {
  assert.equal((await send("kubectl exec checkout --script -- psql")).form?.text, "exec checkout --script -- psql");
  assert.match((await send("exec checkout -- sh")).form?.intro ?? "", /no terminal/);
  const fromForm = await send("exec --script", { values: { target: "checkout", command: "psql", reason: "x" } });
  assert.equal(fromForm.form?.text, "exec checkout --script because x -- psql");
});

test("without a command a form opens, whose text is taken as it is", async () => {
  const { form } = await send("exec checkout");
  assert.equal(form?.fields.find(({ name }) => name === "command")?.isMultiline, true);
  const submit = (command: string) => send("exec", { values: { target: "checkout", command } });
  const exact = await submit('sh  -c "a &amp; <http://x|y>\r\n:tada:" because');
  assert.deepEqual(exact.observed, [{ command: ["sh", "-c", "a &amp; <http://x|y>\n:tada:", "because"] }]);
  const errorOf = async (command: string) => {
    const { refusal } = await submit(command);
    return (refusal && detailOf(refusal, "form")?.errors.command) ?? "";
  };
  assert.match(await errorOf("ls | wc"), /no shell runs it.*sh -c/);
  assert.match(await errorOf("ls —all"), /a long dash/);
  assert.match(await errorOf(""), /needs a command/);
});

test("where commands are off, the answer points to temporary access", async () => {
  for (const line of ["exec checkout", "kubectl exec checkout -- ls"])
    assert.match((await send(line, {}, makePolicy([all]))).text, /`\/ops help grant`/, line);
});
