// Reads the guide, and follows its sections.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { codeBlocks, splitCommands, textUnder } from "../../docs/shell-commands.ts";
import { addSettings } from "./settings.ts";

const page = "docs/security/remove-standing-access.md";

/** The commands in the right column of the table of habits. */
export function tableCommands(): readonly string[] {
  const cells = [...textUnder(page, "What to type").matchAll(/^\| .*? \| (.*) \|$/gm)].map(([, cell]) => cell);
  return cells.flatMap((cell) => cell.match(/(?<=`)(\/ops|kubectl) [^`]+(?=`)/g) ?? []);
}

export function openGuide({ cwd, env, run, say, change, ingress, waitForBot }) {
  const headings = readFileSync(page, "utf8").match(/(?<=^#{2,} ).*/gm);
  const unfollowed = new Set(headings.filter((heading) => codeBlocks(textUnder(page, heading)).length > 0));

  async function runCommand(command: string): Promise<string> {
    const [, variable] = /^export (\w+)=/.exec(command) ?? [];
    if (variable !== undefined) env[variable] = await run(`${command}; printf %s "$${variable}"`);
    const local = command
      .replace("https://ops.example.com", `${ingress.url} --webhook-ca ingress.pem`)
      .replace("--refuse-exec", "$& --exempt system:masters")
      // Its “no” is exit code 1.
      .replace(/^kubectl auth can-i/, "! $&");
    const printed = await run(local);
    if (command.includes("rollout status")) await waitForBot();
    return printed;
  }

  /** Returns all that the shell and the bot answered. */
  async function follow(heading: string): Promise<string> {
    let printed = "";
    for (const { language, code } of codeBlocks(textUnder(page, heading))) {
      if (language === "yaml") addSettings(join(cwd, "countersign.yaml"), code);
      else if (language === "sh") for (const command of splitCommands(code)) printed += await runCommand(command);
      else printed += await (code.includes(" because ") ? change(code) : say(`ana: ${code}`));
    }
    unfollowed.delete(heading);
    return printed;
  }

  return { follow, unfollowed };
}
