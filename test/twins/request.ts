// Sends SQL to the bot as a person would, approves it, and collects what the requester gets.
import { eventually } from "../faults/history/fleet.ts";
import { approve, cardOf, messageText } from "../support/chat.ts";
import { currentText, hasEnded } from "../support/sql-writes.ts";
import { ana, ben, type TestEnv } from "../support/test-env.ts";

export interface Answer {
  readonly end: "done" | "refused" | "failed";
  readonly text: string;
  /** Of a read that is done: its JSON lines. */
  readonly rows?: string;
}

/** One line is typed, and a script is attached. */
async function send({ slack }: TestEnv, text: string, flags: string): Promise<void> {
  const person = slack.as(ana);
  if (text.trim().includes("\n")) {
    const fileIds = [person.upload("script.sql", text).id];
    await person.say("#general", `<@${slack.botUser}> sql shop ${flags}`, { fileIds });
  } else await person.command("#general", "/ops", `sql shop ${flags} -- ${text}`);
}

async function ask(testEnv: TestEnv, text: string, flags: string): Promise<string> {
  const { slack } = testEnv;
  const fromBot = () => [...slack.ephemerals(ana), ...slack.messages("#general")].filter(({ user }) => user !== ana);
  const before = new Set(fromBot().map(({ ts }) => ts));
  const answers = () => fromBot().filter(({ ts }) => !before.has(ts));
  await send(testEnv, text, flags);
  await slack.waitUntil(() => answers()[0], "an answer", 60_000);
  await testEnv.idle();
  return answers().map(messageText).join("\n");
}

/** It follows three hints only: to leave `--json` out, to give a bound, and to add `--as-owner`. */
export async function request(testEnv: TestEnv, text: string, flags: string): Promise<Answer> {
  const { slack } = testEnv;
  const answer = await ask(testEnv, text, flags);
  if (flags === "--json" && answer.includes("no rows for --json")) return request(testEnv, text, "");
  if (!flags.includes("rows") && answer.includes("needs --max-rows")) return request(testEnv, text, "--max-rows 10000");
  if (!flags.includes("--as-owner") && answer.includes("Add --as-owner"))
    return request(testEnv, text, `${flags} --as-owner`);
  const id = /\br-[0-9a-z]{7}\b/.exec(answer)?.[0];
  if (id === undefined) return { end: /^\W*dry run/im.test(answer) ? "done" : "refused", text: answer };
  const card = await cardOf(testEnv, id);
  const before = slack.directMessages(ana).length;
  await approve(testEnv, ben, card);
  await eventually("its end", () => hasEnded(currentText(testEnv, card)));
  await testEnv.idle();
  const last = currentText(testEnv, card);
  const output = slack.directMessages(ana).slice(before);
  const said = [last, ...output.map(messageText)].join("\n");
  if (!/^.*is done/.test(last)) return { end: "failed", text: said };
  if (!/Read [\d,]+ row/.test(last)) return { end: "done", text: said };
  const files = output.flatMap((message) => message.files).flatMap((file) => slack.file(file) ?? []);
  const exports = files.filter(({ name }) => name.endsWith(".jsonl"));
  return { end: "done", text: said, rows: exports.map(({ content }) => content).join("\n") };
}
