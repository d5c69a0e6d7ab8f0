// Answers the last questions of `countersign init` in a terminal, for a trial with an admin's context.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { keys, startTerminal } from "../support/terminal.ts";
import { onMachine, startInitEnv } from "./init-env.ts";

const { enter } = keys;

test("a trial skips the cluster users, and its first step explains why doctor fails", async (t) => {
  const { directory, kubeconfig, slack, slackTokens } = await startInitEnv(t);
  const flags = [
    ...onMachine,
    ...["--context", "admin", "--approvers", "ben,chloe,finn", "--environment", "production"],
    ...["--approvals-channel", "approvals", "--audit-channel", "countersign-audit"],
    ...["--backup-directory", "countersign-backups", "--with", "none", "--jobs", "grant"],
  ];
  const env = {
    PATH: process.env.PATH,
    HOME: directory,
    KUBECONFIG: kubeconfig,
    SLACK_API_URL: slack.apiUrl,
    ...slackTokens,
  };
  const command = `${process.execPath} ${resolve("src/cli.ts")} init ${flags.join(" ")}`;
  const terminal = startTerminal(t, command, { cwd: directory, env });
  await terminal.answer("Add another cluster?", enter);
  await terminal.answer("Only grants need this: none skips it.", enter);
  await terminal.waitFor("Nobody can get access yet");
  await terminal.answer("Run that in a second terminal. Is it applied?", enter);

  assert.equal(await terminal.exitCode, 1, terminal.screen());
  assert.match(terminal.screen(), /^FAIL .*impersonat/m);
  assert.match(
    terminal.screen(),
    /\n1\. Doctor fails the admin's context, .*#a-context-for-the-bot-without-a-cloud\.\n +Fix any other failure now\./,
  );
});
