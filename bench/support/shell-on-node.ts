// Runs in a node's sandbox: installs the product, and prints the rounds of the shell's benchmark.
import { test } from "node:test";
import { startCompanyWithTerminal } from "../../test/node/terminal/company.ts";
import { measureShells } from "./shell-rounds.ts";

await test("rounds", async (t) => {
  const rounds = await measureShells(await startCompanyWithTerminal(t));
  console.log(`rounds: ${JSON.stringify(rounds)}`);
});
