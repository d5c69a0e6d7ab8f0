// Sends a command to the bot through each entry point and returns the reply.
import type { AgentTestEnv } from "./agents.ts";
import { messageText } from "./chat.ts";
import { callTool, textOf } from "./mcp.ts";

export interface CommandInput {
  readonly testEnv: AgentTestEnv;
  readonly user: string;
  /** Without its reason. */
  readonly command: string;
  readonly manifest: string | undefined;
  readonly reason: string;
  /** The name of a runbook whose one step is the command. */
  readonly runbook: string;
}

type Way = (given: CommandInput) => Promise<string>;

const typed: Way = (given) => type(given, given.command);

export const entryPoints = {
  typed,
  "dry run": (given) => type(given, `${given.command} --dry-run`),
  mention: (given) =>
    answerTo(given, async ({ slack }) => {
      const text = `<@${slack.botUser}> ${given.command} because ${given.reason}`;
      await slack.as(given.user).say("#general", given.manifest ? `${text}\n\`\`\`\n${given.manifest}\`\`\`` : text);
    }),
  button: (given) =>
    answerTo(given, async ({ slack }) => {
      const value = `${given.command} because ${given.reason}`;
      const button = {
        type: "button",
        action_id: "cs:run-command:0:0",
        text: { type: "plain_text", text: "Go" },
        value,
      };
      const posted = await fetch(`${slack.apiUrl}chat.postMessage`, {
        method: "POST",
        headers: { authorization: `Bearer ${slack.botToken}`, "content-type": "application/json; charset=utf-8" },
        body: JSON.stringify({ channel: "#general", text: "Go", blocks: [{ type: "actions", elements: [button] }] }),
      });
      const { channel, ts } = await posted.json();
      await slack.as(given.user).click({ channel, ts }, button.action_id);
    }),
  form: (given) =>
    answerTo(given, async ({ slack }) => {
      await slack.as(given.user).shortcut("new_request");
      await slack.waitForModal(given.user);
      const command = `${given.command} because ${given.reason}`;
      return slack.as(given.user).submit({ command, where: slack.channel("#general")?.id });
    }),
  runbooks: (given) => type({ ...given, manifest: undefined }, `run runbook ${given.runbook}`),
  schedules: (given) => {
    const command = given.manifest === undefined ? given.command : `run runbook ${given.runbook}`;
    return type({ ...given, manifest: undefined }, `schedule '${command}' daily at 01:30`);
  },
  agents: async ({ testEnv, user, command, manifest, reason }) => {
    const speaker = { url: testEnv.mcpUrl, token: testEnv.tokenFor(user) };
    return textOf(await callTool(speaker, "propose_change", { command, reason, ...(manifest && { manifest }) }));
  },
} satisfies Record<string, Way>;

function type(given: CommandInput, text: string): Promise<string> {
  return answerTo(given, ({ slack }) =>
    slack.as(given.user).command("#general", "/ops", `${text} because ${given.reason}`),
  );
}

/** The first answer, wherever it stands. A form that asks for a manifest gets it. */
async function answerTo(
  { testEnv, user, manifest }: CommandInput,
  act: (testEnv: AgentTestEnv) => Promise<unknown>,
): Promise<string> {
  const { slack } = testEnv;
  while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
  const [told, posted] = [slack.ephemerals(user).length, slack.messages("#general").length];
  const inForm = () => {
    const blocks = slack.openModalOf(user)?.view.blocks;
    const words = blocks && messageText({ text: "", blocks });
    return words === undefined || /takes a little longer|will appear here/.test(words) ? undefined : words;
  };
  const inChannel = () =>
    slack
      .messages("#general")
      .slice(posted)
      // The diff of an earlier request can arrive late in its card's thread. It has no text.
      .find((one) => one.threadTs !== undefined && messageText(one) !== "");
  const next = async (outcome: unknown): Promise<string> => {
    if (JSON.stringify(outcome ?? "").includes('"errors"')) return JSON.stringify(outcome);
    const said = () => slack.ephemerals(user)[told] ?? inChannel();
    const found = await slack.waitUntil(() => said() ?? inForm(), "an answer", 60_000);
    return typeof found === "string" ? found : messageText(found);
  };
  const first = await next(await act(testEnv));
  const asksForManifest = manifest !== undefined && slack.openModalOf(user)?.view.submit !== undefined;
  return asksForManifest ? next(await slack.as(user).submit({ manifest })) : first;
}
