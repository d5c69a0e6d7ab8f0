// A company that has removed permanent access and has a recorded role. Ana is signed in at her terminal.
import assert from "node:assert/strict";
import { globSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { LOGIN_CLIENT } from "../../../demo/sign-in/section.ts";
import { openPlainBrowser } from "../../support/plain-browser.ts";
import { openGuide } from "../guide/page.ts";
import { addSettings } from "../guide/settings.ts";
import { startSignedInCompany } from "../guide/signed-in-company.ts";
import { unpacked } from "../programs.ts";
import { openTmux } from "./tmux.ts";

const steps = ["2. Prepare two accounts", "3. Give people what replaces kubectl", "5. Remove the rights", "6. Refuse"];

const settings = {
  agents: { approvers: "approvers", oauth: { loginClientId: LOGIN_CLIENT } },
  access: { roles: [{ name: "recorded-shell", title: "Open a recorded shell", recorded: true }] },
  policy: { rules: [{ name: "watch-shells", when: { groups: "approvers", verbs: "recording" }, allow: true }] },
};

export async function startCompanyWithTerminal(t: TestContext) {
  const company = await startSignedInCompany(t);
  const { cwd, env, say, ingress } = company;
  addSettings(join(cwd, "countersign.yaml"), settings);

  const guide = openGuide(company);
  for (const step of steps) await guide.follow(step);
  company.actAs("ana");

  // A laptop has none of the bot's tokens and files.
  const home = join(cwd, "laptop");
  mkdirSync(home);
  const [busybox] = globSync(join(unpacked("busybox-static"), "{usr/,}bin/busybox"));
  const laptop = {
    cwd: home,
    env: { PATH: env.PATH, HOME: home, KUBECONFIG: env.KUBECONFIG, LANG: "C.UTF-8", EDITOR: `${busybox} vi` },
  };

  const terminal = openTmux(t, laptop);
  await terminal.start(`countersign login http://127.0.0.1:${ingress.port}`);
  const [, address] = await terminal.shows(/^ {2}(http\S+)$/m);
  const browser = openPlainBrowser({ stopAt: [] });
  await browser.press(await browser.open(address), "Sign in as Ana");
  assert.equal(await terminal.exitCode(), 0);

  /** As Ben, by the link from Slack. */
  async function downloadRecording(shell: string): Promise<string> {
    const [link] = /http:\S+\/login\?s=[\w-]{43}/.exec(await say(`ben: recording ${shell}`));
    const his = openPlainBrowser({ stopAt: [] });
    let page = await his.open(link.replace("/login?", "/login/slack?"));
    for (const button of ["Ben", "Sign in as Ben", "Download"]) page = await his.press(page, button);

    assert.equal(page.headers["content-disposition"], `attachment; filename="${shell}.cast"`);
    return page.html;
  }

  return { ...company, laptop, terminal, downloadRecording };
}
