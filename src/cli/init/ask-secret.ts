// Takes a secret from the environment or asks for it, and keeps it for countersign.env.
import { UsageError } from "../args.ts";
import { checkEnvValue } from "../env-file.ts";
import { nonEmpty } from "../settings.ts";
import { addSecret, type Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";

interface Asking {
  readonly questions: Questions;
  readonly draft: Draft;
  readonly env: NodeJS.ProcessEnv;
}

export async function askSecret({ questions, draft, env }: Asking, variable: string, message: string): Promise<void> {
  const value = nonEmpty(env[variable]) ?? (await questions.secret(variable, message));
  const problem = checkEnvValue(value);
  if (problem !== null) throw new UsageError(`${variable} ${problem}.`);

  addSecret(draft, variable, value);
}
