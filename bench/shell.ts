// Benchmarks a recorded shell of the installed product against `kubectl exec`, on a real node.
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { buildWorkingTree } from "../test/node/product.ts";
import { installPrograms } from "../test/node/programs.ts";
import { checkMachine, startSandbox } from "../test/node/sandbox.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import type { ShellRounds } from "./support/shell-rounds.ts";

export async function measure(): Promise<readonly Figure[]> {
  const obstacle = checkMachine();
  if (obstacle !== null) throw new Error(obstacle);

  const command = ["node", "bench/support/shell-on-node.ts"];
  const { child } = startSandbox(await installPrograms(), command, await buildWorkingTree(), "pipe");
  const [printed] = await Promise.all([text(child.stdout as NodeJS.ReadableStream), once(child, "exit")]);

  const rounds = /^rounds: (.*)$/m.exec(printed)?.[1];
  if (rounds === undefined) throw new Error(`the rounds did not end:\n${printed.slice(-4_000)}`);
  return toFigures(JSON.parse(rounds));
}

function toFigures({ echoMs, outputMs, addedBytes, voteMs }: ShellRounds): readonly Figure[] {
  const against = (name: string, { shell, kubectl }: ShellRounds["echoMs"], bound: number): Figure[] => [
    { name, value: median(shell), unit: "ms" },
    { name: `${name}.kubectl`, value: median(kubectl), unit: "ms" },
    { name: `${name}.against-kubectl`, value: medianRatio(shell, kubectl), unit: "ratio", bound: atMost(bound) },
  ];

  return [
    ...against("shell.echo", echoMs, 1.5),
    ...against("shell.output", outputMs, 2),
    { name: "shell.twenty.added-memory", value: addedBytes / 1e6, unit: "MB", bound: atMost(50), decides: true },
    { name: "shell.twenty.vote", value: median(voteMs.beside), unit: "ms" },
    { name: "shell.twenty.vote.idle", value: median(voteMs.alone), unit: "ms" },
  ];
}
